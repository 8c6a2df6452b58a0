/** Why a handshake failed, for programs. The message explains it to people. */
export type RefusalReason =
  'protocol' | 'key' | 'proof' | 'cluster' | 'node' | 'self' | 'malformed' | 'closing' | 'unknown';

export interface ProtocolRange {
  readonly min: number;
  readonly max: number;
}

/**
 * The protocol versions that this software speaks on a link. Each release needs a higher `max`, even if no message has
 * changed: a node that raises its store keeps older software out by offering only that version.
 */
export const PROTOCOL: ProtocolRange = { min: 1, max: 3 };

/** One of the two sides refuses the link. */
export class HandshakeRefusal extends Error {
  override readonly name = 'HandshakeRefusal';
  readonly reason: RefusalReason;

  constructor(reason: RefusalReason, message: string) {
    super(message);
    this.reason = reason;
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
