import { RingfoldError } from '../core/errors.js';
import { IDENTITY_AGGREGATE } from '../core/reserved-names.js';
import { printable } from '../lib/text/printable.js';
import { AtomicFile } from '../tools/atomic-file.js';
import { EXIT, type ExitCode } from '../tools/terminal/exit-codes.js';
import { LineWriter } from '../tools/terminal/line-writer.js';
import type { Session } from '../tools/terminal/session.js';
import { findPerson } from './find-person.js';
import { warnOfRelatedCustomers } from './warn-of-related-customers.js';

/** Runs `export --format html`. */
export async function exportReport(
  session: Session,
  { person: who, aggregate, output }: { person?: string; aggregate?: string[]; output?: string },
): Promise<ExitCode> {
  if (who === undefined || aggregate !== undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      '--format html writes all data of one person: give --person, and no --aggregate',
    );
  const { report, doubtful } = await session.withClient(async (client) => {
    const person = await findPerson(session, client, who, IDENTITY_AGGREGATE).catch(async (thrown) => {
      // The node hides the identity aggregate from an account that may not read it. Request the report anyway, because
      // its refusal names the missing right.
      if (RingfoldError.from(thrown).code === 'UNKNOWN_AGGREGATE')
        await client.persons.accessReport(who, session.callOptions);
      throw thrown;
    });
    return {
      report: person && (await client.persons.accessReport(person.id, session.callOptions)),
      doubtful: await warnOfRelatedCustomers(session, client, { who, person }, 'export'),
    };
  });
  if (report === undefined) return EXIT.notFound;
  const { html, warnings } = report;
  for (const warning of warnings) await session.notes.prose(printable(warning));
  if (output === undefined) {
    await session.out.exactLine(html);
    return EXIT.ok;
  }
  const file = await AtomicFile.create(output);
  try {
    await new LineWriter(file.stream, session.stopped).exactLine(html);
    await file.commit();
  } finally {
    await file.discard();
  }
  await session.out.line(
    session.settings.json
      ? JSON.stringify({ file: output, warnings, ...doubtful })
      : `Access report written to ${output}`,
  );
  return EXIT.ok;
}
