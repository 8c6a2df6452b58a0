import { storedValue } from '../../../src/adapters/checked-storage/row-checksum.js';
import {
  decodeCheckpoints,
  decodeCustomerKeys,
  decodePosting,
  decodeTotal,
} from '../../../src/codec/derived-rows.js';
import { customerHash, HASH_SPACE_SIZE } from '../../../src/core/hash.js';
import type { KeyRange } from '../../../src/core/key-range.js';
import { decodeKey } from '../../../src/core/model/ordered-key.js';
import { CUSTOMER_STATE_LIMITS } from '../../../src/core/shop/customer-state.js';
import { asBuffer } from '../../../src/lib/binary/bytes.js';
import {
  kindAndSlotOf,
  parseDerivedKey,
  parseKeyRowKey,
  ROW_KINDS,
} from '../../../src/partition/rows/keys.js';
import { kindsWhere } from '../../../src/partition/rows/row-kinds.js';
import { customerPart } from '../../../src/partition/write/checkpoint-changes.js';
import type { StoreImage } from '../../support/sorted-store.js';
import { type FinalStreams, type History, REMOVED } from '../history.js';
import { type Asked, countedIn } from '../sim-questions.js';
import { Violation } from './violation.js';

/** What a replica has on disk of indexes and projections. */
export interface KeptRows {
  readonly nodeId: string;
  readonly group: number;
  /** All rows, in the order of their keys, whatever the slot. */
  readonly text: string;
  /** By the definition's name: where it stands. */
  readonly cursors: ReadonlyMap<Asked, string>;
  /** Append ids by key, of projections; by customer, of the index. */
  readonly entries: ReadonlyMap<Asked, ReadonlyMap<string, readonly string[]>>;
  /** Why postings are not what the customers' keys say. */
  readonly misfit: string | undefined;
  /** Some of its customers have left, or some came, with a split: sums by other keys stayed. */
  readonly isSplit: boolean;
}

/** Of a partition that was founded, at least. */
const WHOLE_RANGE = HASH_SPACE_SIZE / 2;

const KEEPER_KINDS: readonly number[] = kindsWhere('owner', 'keeper').map((kind) => ROW_KINDS[kind]);
const SLOT_START = 2;
const SLOT_END = 6;

interface KeptRow {
  readonly kind: number;
  readonly key: Buffer;
  readonly value: Uint8Array;
}

export function keptRowsOf(
  nodeId: string,
  slots: readonly { readonly group: number; readonly slot: number; readonly range: KeyRange }[],
  image: StoreImage,
): KeptRows[] {
  const bySlot = new Map(slots.map(({ slot, ...others }) => [slot, { ...others, rows: [] as KeptRow[] }]));
  for (const [text, stored] of image) {
    if (!KEEPER_KINDS.includes(text.charCodeAt(1))) continue;
    const key = Buffer.from(text, 'latin1');
    const { kind, slot } = kindAndSlotOf(key);
    bySlot.get(slot)?.rows.push({ kind, key, value: storedValue(stored) });
  }
  return [...bySlot.values()].map(({ group, range, rows }) => {
    const isSplit = range.end - range.start < WHOLE_RANGE;
    return { nodeId, group, isSplit, ...readRows(rows, range) };
  });
}

/** Customers who have left with a split stay for a while, and do not count. */
function readRows(rows: readonly KeptRow[], range: KeyRange): Omit<KeptRows, 'nodeId' | 'group' | 'isSplit'> {
  const isHere = (key: string) => {
    const hash = customerHash('', key);
    return hash >= range.start && hash < range.end;
  };
  const named = new Map<number, Asked>();
  const cursors = new Map<Asked, string>();
  const entries = new Map<Asked, Map<string, readonly string[]>>();
  for (const { kind, value } of rows) {
    if (kind !== ROW_KINDS.keepers) continue;
    for (const { id, number, cursor } of decodeCheckpoints(value).keepers) {
      // What consumers keep is judged by what comes of it.
      const name = (id.startsWith('consumer/') ? id : id.split('/')[1]) as Asked;
      named.set(number, name);
      entries.set(name, new Map());
      if (name !== id) cursors.set(name, asBuffer(cursor).toString('hex'));
    }
  }
  const byCustomer = new Set<string>();
  const byKey = new Set<string>();
  const others = new Map<string, number>();
  for (const { kind, key, value } of rows) {
    if (kind === ROW_KINDS.keepers) continue;
    const { checkpoint, rest } = parseDerivedKey(key);
    const kept = entries.get(named.get(checkpoint)!);
    if (kept === undefined)
      throw new Violation('kept-rows', `there are rows of a keeper ${checkpoint}, and no keeper`);
    if (named.get(checkpoint)!.startsWith('consumer/')) continue;
    if (kind === ROW_KINDS.total) {
      const totalKey = String(decodeKey(rest).key);
      const isOfCustomer = named.get(checkpoint) === 'customer';
      if (!isOfCustomer || isHere(totalKey)) kept.set(totalKey, countedIn(decodeTotal(value).value));
    } else if (kind === ROW_KINDS.customerKeys) {
      const keys = decodeCustomerKeys(value);
      const customerId = asBuffer(rest).toString('utf8', HASH_BYTES);
      if (isHere(customerId))
        kept.set(
          customerId,
          keys.map((one) => String(decodeKey(one).key)),
        );
      for (const one of keys) byCustomer.add(placeOf(checkpoint, one, rest));
    } else if (kind === ROW_KINDS.eventKey) {
      const { address, key: own } = parseKeyRowKey(key);
      byCustomer.add(placeOf(checkpoint, own, customerPart(address.customerId)));
    } else if (kind === ROW_KINDS.posting) {
      const { length } = decodeKey(rest);
      const [posted, who] = [rest.subarray(0, length), rest.subarray(length)];
      const ownKey = placeOf(checkpoint, posted, NOBODY);
      if (who.length > 0) {
        byKey.add(placeOf(checkpoint, posted, who));
        others.set(ownKey, (others.get(ownKey) ?? 0) - 1);
      } else {
        const { customerId, more } = decodePosting(value);
        if (customerId !== '') byKey.add(placeOf(checkpoint, posted, customerPart(customerId)));
        others.set(ownKey, (others.get(ownKey) ?? 0) + more);
      }
    }
  }
  const wrong = [...byCustomer]
    .filter((one) => !byKey.has(one))
    .concat([...byKey].filter((one) => !byCustomer.has(one)));
  const miscounted = [...others].filter(([, difference]) => difference !== 0).map(([one]) => one);
  const [misfit] = [...wrong, ...miscounted];
  return { text: textOf(rows), cursors, entries, misfit };
}

const HASH_BYTES = 4;
const NOBODY = new Uint8Array(0);

function placeOf(checkpoint: number, key: Uint8Array, who: Uint8Array): string {
  return `${checkpoint} ${String(decodeKey(key).key)} ${asBuffer(who).toString('latin1', HASH_BYTES)}`;
}

function textOf(rows: readonly KeptRow[]): string {
  const lines = rows.map(({ key, value }) => {
    const name = key.toString('hex', 0, SLOT_START) + key.toString('hex', SLOT_END);
    return `${name} ${asBuffer(value).toString('latin1')}`;
  });
  return lines.sort().join('\n');
}

/**
 * What one replica has at any moment comes of whole entries: customers are found by the keys that they have, and definitions
 * that stand at the same place have counted the same.
 */
export function checkFitsTogether(kept: KeptRows, history: History): void {
  const { nodeId, group, cursors, entries, misfit, isSplit } = kept;
  const where = `group ${group} at ${nodeId}`;
  if (misfit !== undefined) violated(`${where}: postings and keys of customers differ by ${misfit}`);
  if (isSplit || cursors.get('parity') !== cursors.get('customer')) return;
  const [byParity, byCustomer] = [allOf(entries.get('parity')), allOf(entries.get('customer'))];
  const lacking = [...byCustomer].find((appendId) => !byParity.has(appendId));
  if (lacking !== undefined) violated(`${where}: ${lacking} is counted by customer, and not by parity`);
  // Totals by customer end with the customer.
  if (history.removes.length > 0 || byParity.size === byCustomer.size) return;
  violated(`${where}: ${byParity.size} appends are counted by parity, and ${byCustomer.size} by customer`);
}

function allOf(entries: ReadonlyMap<string, readonly string[]> = new Map()): ReadonlySet<string> {
  return new Set([...entries.values()].flat());
}

/** In the end all replicas have the same, and it is what the streams say. */
export function checkKeptRows(kept: readonly KeptRows[], final: FinalStreams): void {
  const byGroup = new Map<number, KeptRows>();
  for (const one of kept) {
    const other = byGroup.get(one.group) ?? one;
    byGroup.set(one.group, other);
    if (one.text === other.text) continue;
    const lines = new Set(other.text.split('\n'));
    const differing = one.text.split('\n').find((line) => !lines.has(line)) ?? 'fewer rows';
    violated(`${one.nodeId} has another row of group ${one.group} than ${other.nodeId}: ${differing}`);
  }
  // Nodes without askers may have built-in indexes, but never these projections.
  if (![...byGroup.values()].some(({ cursors }) => cursors.has('customer') || cursors.has('parity'))) return;
  for (const [key, values] of final) {
    const left = values.filter((value) => value !== REMOVED);
    const found = (of: Asked) =>
      [...byGroup.values()].flatMap(({ entries }) => entries.get(of)?.get(key) ?? []);
    checkSame(`the total of ${key}`, found('customer'), left);
    const tags = left.slice(0, CUSTOMER_STATE_LIMITS.tagsMax);
    checkSame(`the tags by which ${key} is found`, found('tag').toSorted(), tags.toSorted());
  }
}

function checkSame(what: string, found: readonly string[], expected: readonly string[]): void {
  if (found.join() === expected.join()) return;
  violated(
    `${what} in the end: ${found.join(' ') || 'nothing'}; it should be ${expected.join(' ') || 'nothing'}`,
  );
}

function violated(message: string): never {
  throw new Violation('kept-rows', message);
}
