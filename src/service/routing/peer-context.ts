import type { CallContext } from '../../core/customer-store.js';
import type { PeerCallContext } from '../../ports/peer-transport.js';

/** Returns the context for another node's call. Spreading the peer's context would lose its signal, which is a getter. */
export function contextOfPeer({ deadlineMs, signal }: PeerCallContext, principal: string): CallContext {
  return { principal, deadlineMs, signal };
}
