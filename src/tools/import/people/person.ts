/** What a record says about who its customer is. All appends of the record share one such object. */
export interface Person {
  /** In the normal forms of the built-in indexes; empty if the record has none. */
  readonly email: string;
  readonly phone: string;
  /** The phone number as the file spells it. */
  readonly writtenPhone: string;
  readonly name: string;
  /** The shop's own id of the customer; empty if the record has none. */
  readonly number: string;
  /** `shopify`, `stripe`, …; undefined for a user's own mapping. */
  readonly vendor: string | undefined;
  /** The value of `--source`. */
  readonly source: string;
  /** Whether the user chose the column of the customer id. */
  readonly isIdChosen: boolean;
}
