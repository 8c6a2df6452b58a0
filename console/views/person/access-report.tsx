import { useState } from 'preact/hooks';
import { type AccessReport, ask, personPath } from '../../api.js';
import { sentence } from '../../format.js';
import type { Outcome } from '../../parts/outcome.js';
import { saveFile } from '../../save-file.js';
import { may, useSession } from '../../session.js';
import type { PersonProps } from './forms.js';

export function SaveAccessReport({ person, onDone }: PersonProps) {
  const session = useSession();
  const [isLoading, setLoading] = useState(false);
  if (!may(session, 'read', '*') || session.rights?.masked) return null;
  const save = async () => {
    setLoading(true);
    try {
      const report = await ask<AccessReport>(`${personPath(person.customerId)}/access-report`);
      saveFile(`access-report-${person.customerId}.html`, new Blob([report.html], { type: 'text/html' }));
      onDone(outcomeOf(report));
    } catch (error) {
      onDone({ text: `Nothing was saved. ${sentence((error as Error).message)}`, isPartial: true });
    } finally {
      setLoading(false);
    }
  };
  return (
    <button type="button" disabled={isLoading} onClick={save}>
      Access report
    </button>
  );
}

function outcomeOf({ warnings, leftOut, searchFailure }: AccessReport): Outcome {
  const gaps = [...warnings];
  if (leftOut)
    gaps.push(
      `It leaves out these customers who share an email address, a number or a sale: ${leftOut.join(', ')}`,
    );
  if (searchFailure)
    gaps.push(`The search for customers with the same address or number failed: ${searchFailure}`);
  return {
    text: ['The report was saved. Read it before you send it.', ...gaps.map(sentence)].join(' '),
    isPartial: gaps.length > 0,
  };
}
