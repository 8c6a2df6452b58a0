/** Encodes and decodes the commands of a group. */
export interface CommandCodec<Value> {
  encode(value: Value): Uint8Array;
  /** @throws for bytes of a kind that this version does not know */
  decode(bytes: Uint8Array): Value;
  /** Estimates the encoded size without encoding. */
  sizeBytes(value: Value): number;
}

/**
 * A command in a log, held as a value, as bytes, or both. Each form is derived on first use, so a log with one replica
 * never encodes, and a follower decodes only what it applies.
 */
export class Command<Value> {
  private readonly codec: CommandCodec<Value>;
  private known: Value | undefined;
  private bytes: Uint8Array | undefined;
  /** Exact if the command came as bytes, else an estimate. */
  readonly sizeBytes: number;

  private constructor(codec: CommandCodec<Value>, known: Value | undefined, bytes: Uint8Array | undefined) {
    this.codec = codec;
    this.known = known;
    this.bytes = bytes;
    this.sizeBytes = bytes?.length ?? codec.sizeBytes(known!);
  }

  static of<Value>(value: Value, codec: CommandCodec<Value>): Command<Value> {
    return new Command(codec, value, undefined);
  }

  /** The command keeps the whole buffer of `bytes` in memory for as long as it is in the log. */
  static fromBytes<Value>(bytes: Uint8Array, codec: CommandCodec<Value>): Command<Value> {
    return new Command(codec, undefined, bytes);
  }

  /** @throws as the codec's `decode` */
  get value(): Value {
    this.known ??= this.codec.decode(this.bytes!);
    return this.known;
  }

  /**
   * Returns the value for applying, and keeps only the bytes. A value is a dozen objects that the garbage collector
   * would otherwise copy and later sweep.
   * @throws as the codec's `decode`
   */
  take(): Value {
    const { value } = this;
    if (this.bytes !== undefined) this.known = undefined;
    return value;
  }

  get encoded(): Uint8Array {
    this.bytes ??= this.codec.encode(this.known!);
    return this.bytes;
  }
}
