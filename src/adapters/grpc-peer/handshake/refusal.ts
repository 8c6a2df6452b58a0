/** Why a handshake failed, for programs. The message explains it to people. */
export type RefusalReason =
  | 'protocol'
  | 'key'
  | 'proof'
  | 'cluster'
  | 'node'
  | 'self'
  | 'malformed'
  | 'closing'
  | 'unknown';

export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
}

/** The protocol versions that this software speaks on a link. */
export const PROTOCOL: ProtocolRange = { min: 1, max: 1 };

/** One of the two sides refuses the link. */
export class HandshakeRefusal extends Error {
  override readonly name = 'HandshakeRefusal';
  readonly reason: RefusalReason;
  /** The other side's versions, if they are the reason. */
  readonly theirProtocol: ProtocolRange | undefined;

  constructor(reason: RefusalReason, message: string, theirProtocol?: ProtocolRange) {
    super(message);
    this.reason = reason;
    this.theirProtocol = theirProtocol;
  }
}

const REASONS: readonly string[] = [
  'protocol',
  'key',
  'proof',
  'cluster',
  'node',
  'self',
  'malformed',
  'closing',
] satisfies RefusalReason[];

/** Parses the other side's reason. A reason from a newer version becomes `unknown`. */
export function refusalReasonOf(text: string): RefusalReason {
  return REASONS.includes(text) ? (text as RefusalReason) : 'unknown';
}
