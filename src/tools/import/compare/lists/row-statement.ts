import type { ImportedProfileReport } from '../../../../client/report-types.js';
import type { ProfileStatement } from '../../../../core/shop/profile/decide.js';
import type { NumberedAppend } from '../../imported-append.js';

/** The part of a row that the node decides on, after the row's appends. */
export interface RowStatement {
  readonly append: NumberedAppend;
  readonly statement: ProfileStatement;
  readonly metadata: Readonly<Record<string, unknown>>;
  /** The appends that were sent for the row. */
  readonly sent: readonly NumberedAppend[];
}

/** The mapping's own `source`, which is in the metadata, takes precedence. */
const SOURCE = 'import';

export function reportOf(
  customerId: string,
  { profile, consents, asOfMs }: ProfileStatement,
  options: ImportedProfileReport['import'],
): ImportedProfileReport {
  const answers = consents.map(({ purpose, isGiven, atMs = asOfMs, evidence }) => [
    purpose,
    { given: isGiven, at: new Date(atMs), source: evidence },
  ]);
  return {
    source: SOURCE,
    customerId,
    asOf: new Date(asOfMs),
    profile: { ...profile, consents: Object.fromEntries(answers) },
    import: options,
  };
}

/** The inverse of `reportOf`. */
export function statementIn({
  asOf,
  profile: { consents, ...profile },
}: ImportedProfileReport): ProfileStatement {
  return {
    profile: profile as ProfileStatement['profile'],
    consents: Object.entries(consents ?? {}).map(([purpose, answer]) => {
      const { given, at, source } = Object(answer);
      return { purpose, isGiven: given, atMs: at.getTime(), evidence: source };
    }),
    asOfMs: new Date(asOf!).getTime(),
    isDated: true,
  };
}
