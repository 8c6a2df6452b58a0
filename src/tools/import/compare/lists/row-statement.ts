import type { ImportedProfileReport } from '../../../../client/report-types.js';
import type { ProfileStatement } from '../../../../core/shop/profile/decide.js';
import type { RowEvent } from '../../../../core/shop/profile/lists/list-row.js';
import { dateOf } from '../../../../lib/time/temporal.js';
import type { NumberedAppend } from '../../imported-append.js';

/** The part of a row that the node decides on, after the row's appends. */
export interface RowStatement {
  readonly append: NumberedAppend;
  readonly statement: ProfileStatement;
  readonly metadata: Readonly<Record<string, unknown>>;
  /** The changes of tags that the stored events suggest. The node skips a change that a later statement overrides. */
  readonly tagChanges: readonly RowEvent[];
  /** The appends that were sent for the row. */
  readonly sent: readonly NumberedAppend[];
}

/** The default source of a statement. A `source` that the mapping puts into the metadata takes precedence. */
const SOURCE = 'import';

export function reportOf(
  customerId: string,
  { profile, emptyEmail, consents, asOfMs, tags }: ProfileStatement,
  options: ImportedProfileReport['import'],
): ImportedProfileReport {
  const answers = consents.map(({ purpose, isGiven, atMs = asOfMs, evidence }) => [
    purpose,
    { given: isGiven, at: new Date(atMs), source: evidence },
  ]);
  const bases = consents.flatMap(({ purpose, basis }) => (basis ? [[purpose, basis] as const] : []));
  return {
    source: SOURCE,
    customerId,
    asOf: new Date(asOfMs),
    profile: { ...profile, ...(emptyEmail && { email: null }), consents: Object.fromEntries(answers) },
    import: {
      ...options,
      ...(bases.length > 0 && { consents: Object.fromEntries(bases) }),
      ...(tags && {
        tags: { kind: tags.kind === 'all' ? 'all' : 'some', names: tags.names, sinceMs: tags.sinceMs },
      }),
    },
  };
}

/** The inverse of `reportOf`. */
export function statementIn({
  asOf,
  profile: { consents, ...profile },
  import: { tags, metadata },
}: ImportedProfileReport): ProfileStatement {
  return {
    profile: profile as ProfileStatement['profile'],
    consents: Object.entries(consents ?? {}).map(([purpose, answer]) => {
      const { given, at, source } = Object(answer);
      return { purpose, isGiven: given, atMs: at.getTime(), evidence: source };
    }),
    asOfMs: dateOf(asOf!).getTime(),
    isDated: true,
    tags: tags && { ...tags, metadata },
  };
}
