import type { AnyCall, Handler } from '../../api/call.js';
import { CALLS } from '../../api/calls.js';
import { PEER_CALLS } from '../../api/peer-calls.js';
import { readCustomersCodec } from '../../codec/customer-reading.js';
import { orThrow } from '../../codec/method.js';
import type { ListCodec } from '../../codec/wire/batch.js';
import { batchGetCodec } from '../../codec/wire/get.js';
import type { AnswerRoom, CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { Cancellation } from '../../lib/async/cancellation.js';
import { onAbort } from '../../lib/async/on-abort.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import type { OwnerWatch } from './owner-watch.js';

/** Lookups that a node forwards in one call. Further lookups go into another call. */
const RUN_LOOKUPS_MAX = 64;
/** States in the answer to lookups that were forwarded together. The remaining lookups are forwarded again. */
const RUN_ANSWER_BYTES_MAX = 256 * 1024;
/**
 * Time that lookups which were forwarded together wait for a slow one. Past this limit, the slow one is forwarded
 * again.
 */
const RUN_WAIT_MS_MAX = 20;
/**
 * A burst of lookups starts over several turns of the event loop, and a packet costs more than many lookups. So runs stay
 * open after a turn that has added `lookupsMin`, within the other two bounds.
 */
const GATHERING = { lookupsMin: 4, turnsMax: 5, durationMsMax: 5 };

const LEFT_OUT = new RingfoldError('UNAVAILABLE', 'ask for this state again');

/** How the lookups of one call travel together. */
interface RunMethod {
  readonly name: string;
  readonly codec: ListCodec<unknown, unknown>;
}

/** The batch method for each kind of lookup, by the name of the single lookup's method. */
const RUN_METHODS: Readonly<Record<string, RunMethod>> = {
  [CALLS.get.methodName]: { name: 'GetRun', codec: batchGetCodec },
  [PEER_CALLS.readCustomer.methodName]: { name: 'ReadCustomers', codec: readCustomersCodec },
};

export function hasRuns({ methodName }: AnyCall): boolean {
  return methodName in RUN_METHODS;
}

export interface RunLookup {
  readonly call: AnyCall;
  readonly request: { readonly customerId: string };
  readonly context: CallContext;
  /** Called once. Without a result, the lookup must be made again as a call of its own. It must not throw. */
  settle(result: unknown): void;
}

/**
 * Sends the lookups of one burst, call, owner and principal as one call. A run only delivers results. Lookups change nothing, so
 * after any failure or delay they are repeated, in the end alone, where each has its own deadline, cancellation and error.
 */
export class LookupRuns {
  readonly #peers: Peers;
  readonly #ownerWatch: OwnerWatch;
  readonly #clock: Clock;
  /** The runs that are not sent yet, by owner. */
  #open = new Map<string, RunLookup[][]>();
  #addedInTurn = 0;

  constructor(peers: Peers, ownerWatch: OwnerWatch, clock: Clock) {
    this.#peers = peers;
    this.#ownerWatch = ownerWatch;
    this.#clock = clock;
  }

  add(owner: string, lookup: RunLookup): void {
    if (this.#open.size === 0) this.#gather(1, this.#clock.monotonicMs());
    this.#addedInTurn++;
    if (!this.#open.has(owner)) this.#open.set(owner, []);
    const runs = this.#open.get(owner)!;
    const run = runs.findLast(
      ([first]) => first!.call === lookup.call && first!.context.principal === lookup.context.principal,
    );
    if (run !== undefined && run.length < RUN_LOOKUPS_MAX) run.push(lookup);
    else runs.push([lookup]);
  }

  #gather(turn: number, startMs: number): void {
    this.#addedInTurn = 0;
    this.#clock.defer(() => {
      const staysOpen =
        this.#addedInTurn >= GATHERING.lookupsMin &&
        turn < GATHERING.turnsMax &&
        this.#clock.monotonicMs() - startMs < GATHERING.durationMsMax;
      if (staysOpen) this.#gather(turn + 1, startMs);
      else this.#sendAll();
    });
  }

  #sendAll(): void {
    const open = this.#open;
    this.#open = new Map();
    for (const [owner, runs] of open) for (const run of runs) void this.#send(owner, run);
  }

  async #send(owner: string, run: readonly RunLookup[], isRepeat = false): Promise<void> {
    const results = run.length === 1 ? [] : await this.#ask(owner, run).catch(() => []);
    const leftOut: RunLookup[] = [];
    for (let at = 0; at < run.length; at++) {
      const result = results[at];
      if (result === undefined || result instanceof RingfoldError) leftOut.push(run[at]!);
      else run[at]!.settle(result);
    }
    if (leftOut.length === 0) return;
    // Repeat the unanswered lookups together once. A busy owner leaves out many, and a call for each would add load.
    if (!isRepeat && leftOut.length < run.length) return await this.#send(owner, leftOut, true);
    for (const lookup of leftOut) lookup.settle(undefined);
  }

  /** Sends the lookups in one call. It has their earliest deadline, and is cancelled if any of them is. */
  async #ask(owner: string, run: readonly RunLookup[]) {
    const cancellation = new Cancellation();
    const cancel = () => cancellation.cancel();
    const signals = new Set(run.map(({ context }) => context.cancellation ?? context.signal));
    for (const signal of signals) {
      if (signal?.aborted) cancel();
      onAbort(signal, cancel);
    }
    try {
      const deadlineMs = Math.min(...run.map(({ context }) => context.deadlineMs));
      const context = { principal: run[0]!.context.principal, deadlineMs, cancellation };
      const { call } = run[0]!;
      const { name, codec } = RUN_METHODS[call.methodName]!;
      const bytes = codec.request.encode(run.map(({ request }) => call.requestSerialize(request)));
      const customerIds = run.map(({ request }) => request.customerId);
      const requestId = run.map(({ context }) => context.trace?.id).join(',');
      const answer = await this.#ownerWatch.answer(owner, customerIds, context, (watched) =>
        this.#peers.call(owner, name, bytes, { ...watched, requestId }),
      );
      return codec.response.decode(answer);
    } finally {
      for (const signal of signals) signal?.removeEventListener('abort', cancel);
    }
  }
}

export function serveLookupRuns(
  peers: Peers,
  call: AnyCall,
  lookUp: Handler,
  room: AnswerRoom,
  clock: Clock,
): void {
  const { name, codec } = RUN_METHODS[call.methodName]!;
  peers.handle(name, async (bytes, principal, peer, requestId = '') => {
    const { deadlineMs, cancellation = peer.signal } = peer;
    const requestIds = requestId.split(',');
    const requests = codec.request.decode(bytes);
    const results = requests.map((): unknown => LEFT_OUT);
    const pending: Promise<void>[] = [];
    let sizeBytes = 0;
    const keep = (at: number, result: unknown) => {
      if (sizeBytes >= RUN_ANSWER_BYTES_MAX) return;
      results[at] = result;
      sizeBytes += call.answerBytes!(result);
    };
    for (let at = 0; at < requests.length && sizeBytes < RUN_ANSWER_BYTES_MAX; at++) {
      try {
        const trace = new RequestTrace(clock, requestIds[at] || undefined);
        const result = lookUp(orThrow(requests[at]!), { principal, deadlineMs, cancellation, room, trace });
        if (result instanceof Promise) pending.push(result.then((late) => keep(at, late)));
        else keep(at, result);
      } catch {
        // Leave the lookup out. The sender then repeats it, in the end as a single call, which gets the error.
      }
    }
    if (pending.length > 0) {
      // Start the time limit only once some lookup has ended. Until then, there is no answer for a slow one to delay.
      if (pending.length === requests.length) await Promise.race(pending).catch(() => undefined);
      const ended = await within(clock, RUN_WAIT_MS_MAX, Promise.allSettled(pending));
      // Wait one more turn. On a busy node, the timer fires before the messages that have arrived are read.
      if (ended === undefined) await new Promise<void>((resolve) => clock.defer(resolve));
    }
    return codec.response.encode(results);
  });
}
