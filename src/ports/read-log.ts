/** The record of who has read what. */
export interface ReadLog {
  /**
   * Records a read before it is served. Returns at once, and the line is written soon after.
   * @throws UNAVAILABLE when too many lines could not be written. The read must then be refused.
   */
  add(principal: string, call: string, subject: object): void;
}
