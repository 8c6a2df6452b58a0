/** A line that cannot be imported. */
export class BadLine extends Error {
  override readonly name = 'BadLine';
}
