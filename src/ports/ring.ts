/** These types live in the core, because the pure placement code uses the ring. */
export type { MakeRing, Ring } from '../core/cluster/ring.js';
