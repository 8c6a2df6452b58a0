/** The accounts and write keys of a cluster at one time. They need no log, because each backup and list has them all. */

import { z } from 'zod';
import type { StoredEvent } from '../../../core/customer-store.js';
import { parseJsonBytes } from '../../../lib/binary/bytes.js';
import { ACCOUNT } from '../format/manifest.js';

/** An event of `$write-keys`, as `features/write-keys/write-keys-aggregate.ts` defines them. */
const KEY_EVENT = z.object({
  type: z.string(),
  data: z.looseObject({ name: z.string() }),
  occurredAtMs: z.number(),
});
type KeyEvent = z.infer<typeof KEY_EVENT>;

export const ACCESS = z.object({
  /** Changes after this time may be missing, also those of consents. */
  knownUntilMs: z.number(),
  accounts: z.array(ACCOUNT).readonly(),
  /** The events that create the keys that are in force. */
  keyEvents: z.array(KEY_EVENT).readonly(),
});
export type Access = z.infer<typeof ACCESS>;

/** Reduces the stream of the write keys to the events that still count: each key's creation and its latest sites. */
export class LiveKeys {
  #events: KeyEvent[] = [];

  get events(): readonly KeyEvent[] {
    return this.#events;
  }

  read(events: readonly StoredEvent[]): void {
    for (const { type, data: bytes, occurredAtMs } of events) {
      const { data } = KEY_EVENT.parse({ type, data: parseJsonBytes(bytes), occurredAtMs });
      const replacesKey = type === 'created' || type === 'revoked';
      this.#events = this.#events.filter(
        (one) => one.data.name !== data.name || (!replacesKey && one.type !== type),
      );
      if (type !== 'revoked') this.#events.push({ type, data, occurredAtMs });
    }
  }

  /** Returns the events that turn these keys into the wanted ones. */
  changesTo(wanted: readonly KeyEvent[]): { type: string; data: object; occurredAtMs?: number }[] {
    return keyNames([...this.#events, ...wanted]).flatMap((name) => {
      const [has, needs] = [this.#events, wanted].map((all) => all.filter(({ data }) => data.name === name));
      if (JSON.stringify(has) === JSON.stringify(needs)) return [];
      return [...(has!.length > 0 ? [{ type: 'revoked', data: { name } }] : []), ...needs!];
    });
  }
}

export function keyNames(events: readonly KeyEvent[]): string[] {
  return [...new Set(events.map(({ data }) => data.name))].sort();
}
