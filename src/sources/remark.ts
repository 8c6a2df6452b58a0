/** A finding of the import that is reported to the user. */
export interface Remark {
  /** Its name in JSON output, such as `withdrawal-stands`. */
  readonly code: string;
  /** Says in full sentences what was done and how to change it. The line number and sums of money are appended. */
  text(count: number): string;
}
