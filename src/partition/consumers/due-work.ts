import type { StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import type { Ledger } from './ledger.js';
import type { Outbox } from './outbox.js';
import type { Piece } from './stream-progress.js';

export interface DueWorkOptions extends Pick<ConsumptionOptions, 'clock' | 'nextEvent'> {
  ledger: Ledger;
  outbox: Outbox;
}

/** What a stream has waited for: its next failed event, one parked event, and timers. The caller has the stream's lane. */
export async function findDue(name: StreamName, options: DueWorkOptions): Promise<Piece[]> {
  const { ledger, clock } = options;
  const found = [...(await findWaiting(name, options)), ...(await findParked(name, options))];
  const nowMs = clock.nowMs();
  const timers = ledger.get(name).timers.filter(({ dueAtMs }) => dueAtMs <= nowMs);
  for (const timer of timers.sort((one, other) => one.dueAtMs - other.dueAtMs))
    found.push({ kind: 'timer', aggregateType: name.aggregateType, timer, attempts: timer.attempts });
  return found;
}

async function findWaiting(name: StreamName, { ledger, clock, nextEvent }: DueWorkOptions): Promise<Piece[]> {
  const { waiting, nextRevision } = ledger.get(name);
  if (waiting === undefined || waiting.retryAtMs > clock.nowMs()) return [];
  const event = await nextEvent(name, nextRevision);
  if (event !== undefined) return [{ kind: 'again', event, isParked: false, attempts: waiting.attempts }];
  // What comes from now on is told by the feed.
  void ledger.change(name, { ...ledger.get(name), waiting: undefined });
  return [];
}

async function findParked(name: StreamName, { ledger, outbox, nextEvent }: DueWorkOptions): Promise<Piece[]> {
  const before = ledger.get(name);
  const due = before.parked.find(({ isDue }) => isDue);
  if (due === undefined) return [];
  const { revision, timer, attempts, writes } = due;
  if (writes.length > 0) {
    // The handler has succeeded: another call would change its state twice.
    const parked = before.parked.filter((one) => one !== due);
    void ledger.change(name, {
      ...before,
      parked,
      writes,
      writesOf: { revision, timer, attempts: attempts + 1 },
    });
    await outbox.flush(name);
    return [];
  }
  const event = await nextEvent(name, revision);
  if (event?.revision === revision) return [{ kind: 'again', event, isParked: true, attempts }];
  const stream = ledger.get(name);
  const gone = { isDue: false, message: 'the event is not stored any more' };
  const parked = stream.parked.map((one) =>
    one.isDue && one.revision === revision ? { ...one, ...gone } : one,
  );
  void ledger.change(name, { ...stream, parked });
  return [];
}
