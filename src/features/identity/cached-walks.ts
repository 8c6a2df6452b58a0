import type { CallContext, GetResult } from '../../core/customer-store.js';
import { compareBytes } from '../../lib/bytes.js';
import { checkedCache } from '../checked-cache.js';
import type { OwnStreams } from '../own-streams.js';
import { identity } from './aggregates.js';
import type { Member } from './members.js';
import type { PersonOutline } from './person-graph.js';

/** @limit people Cached identifiers and links of persons with several customers, per node. The least recently used are read again. */
const WALK_CACHE_BYTES_MAX = 8 * 1024 * 1024;
/** Roughly the memory of a cached customer: for itself, and for each byte of its identity's JSON. */
const MEMORY_BYTES = { member: 600, byte: 4 };

/** A person as its stored links give it. */
export interface Walk {
  /** As `Members.walk` returns them. */
  readonly members: Member[];
  /** As `inOrder` sorts them. */
  readonly ordered: readonly Member[];
  readonly outline: PersonOutline;
}

/** Following links takes a round of lookups for each step. A cached walk is checked in one round, without parsing. */
export class CachedWalks {
  readonly #streams: OwnStreams;
  readonly #cache = checkedCache<Walk>(WALK_CACHE_BYTES_MAX, ({ members }) =>
    members.reduce((sum, { json }) => sum + MEMORY_BYTES.member + MEMORY_BYTES.byte * json!.length, 0),
  );

  constructor(streams: OwnStreams) {
    this.#streams = streams;
  }

  /** The result may be outdated: see `isCurrent`. */
  get(startId: string): Walk | undefined {
    return this.#cache.get(startId);
  }

  keep({ members, ordered, outline }: Walk): void {
    // A half without its counterpart can become a link while no member changes.
    const halfCount = members.reduce((sum, { links }) => sum + links.length, 0);
    if (halfCount === 0 || halfCount !== 2 * outline.links.length) return;
    // The bytes are part of a message, which they would keep in memory.
    const copies = new Map(members.map((one) => [one, { ...one, json: new Uint8Array(one.json!) }]));
    const copy = { members: [...copies.values()], ordered: ordered.map((one) => copies.get(one)!), outline };
    this.#cache.set(members[0]!.customerId, copy);
  }

  drop({ members }: Walk): void {
    this.#cache.delete(members[0]!.customerId);
  }

  /** Asks the owners. The first difference decides, so a former member's owner can neither delay nor fail the call. */
  isCurrent({ members }: Walk, context: CallContext): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const failures: unknown[] = [];
      let left = members.length;
      const check = async (member: Member) => {
        try {
          const now = await this.#streams.lookUp(member.customerId, identity.type, context);
          if (!isSame(member, now)) resolve(false);
        } catch (thrown) {
          failures.push(thrown);
        }
        if (--left > 0) return;
        if (failures.length > 0) reject(failures[0]);
        else resolve(true);
      };
      for (const member of members) void check(member);
    });
  }
}

/** A redaction keeps the revision, so the bytes are compared too. */
function isSame({ revision, json }: Member, now: GetResult): boolean {
  return now.status === 'found' && now.revision === revision && compareBytes(now.state, json!) === 0;
}
