import { batchOfEncoded } from '../../codec/wire/batch.js';
import type * as domain from '../../core/append-checks.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { mapInBatches } from '../../lib/async/batches.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { type BatchItem, batchesOf } from '../transport/batches.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callOwner } from '../transport/owner-calls.js';
import type { AppendCheck, AppendItem, RuleCheck, StreamHead } from '../types.js';
import { encodedItems } from './append-many.js';
import { appendResult } from './results.js';

const STREAMS_AT_ONCE_MAX = 128;

/** If the check itself fails with one of these codes, the real appends would too, so they are reported as refused. */
const REFUSAL_CODES: readonly ErrorCode[] = ['PERMISSION_DENIED', 'REQUEST_TOO_LARGE'];

/**
 * Sends one request for each stream, or several if its items do not fit into one.
 * @throws if a request fails. That says nothing about its items, so it must not look like their refusal.
 */
export async function checkAppends(
  nodes: ClusterConnections,
  items: readonly AppendItem[],
  bounds: CallBounds,
): Promise<AppendCheck[]> {
  const checks = new Array<AppendCheck>(items.length);
  const refuse = (at: number, error: RingfoldError) => {
    checks[at] = { status: 'refused', error };
  };
  const streams = Map.groupBy([...encodedItems(items, [...items.keys()], refuse)], ({ at, customerId }) =>
    streamKey(customerId, items[at]!.aggregate),
  );
  const send = async (batch: readonly BatchItem[], isFirst: boolean): Promise<void> => {
    const request = asBuffer(batchOfEncoded(batch.map(({ encoded }) => encoded)));
    try {
      await callOwner(nodes, batch[0]!.customerId, 'checkAppends', { request, bounds }, (result) => {
        const head = headOf(result);
        const { ruleReads: reads } = result;
        const firstUnseenAt = Math.min(
          ...(reads ?? []).flatMap(
            (type) => streams.get(streamKey(batch[0]!.customerId, type))?.[0]?.at ?? [],
          ),
        );
        for (const [index, { at }] of batch.entries()) {
          const seen = { sawEarlierItems: isFirst && at < firstUnseenAt, ...(reads && { reads }) };
          checks[at] = publicCheck(result.checks[index]!, items[at]!, head, seen);
        }
      });
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (!REFUSAL_CODES.includes(error.code)) throw error;
      for (const { at } of batch) refuse(at, error);
    }
    const retryFrom = batch.findIndex(({ at }) => isRetryable(checks[at]!));
    if (retryFrom > 0) await send(batch.slice(retryFrom), false);
  };
  await mapInBatches([...streams.values()], STREAMS_AT_ONCE_MAX, async (own) => {
    for (const batch of batchesOf(own)) await send(batch, batch[0] === own[0]);
  });
  return checks;
}

function streamKey(customerId: string, aggregate: string | undefined): string {
  return JSON.stringify([customerId, aggregate || 'customer']);
}

function isRetryable(check: AppendCheck): boolean {
  return check.status === 'refused' && check.error.retryable;
}

function headOf({ lastRevision, hasEvents }: domain.CheckAppendsResult): StreamHead {
  if (lastRevision === undefined) return { status: 'not_found', revision: undefined };
  return { status: hasEvents ? 'found' : 'removed', revision: BigInt(lastRevision) };
}

function publicCheck(
  check: domain.AppendCheck,
  item: AppendItem,
  head: StreamHead,
  seen: Omit<RuleCheck, 'error'>,
): AppendCheck {
  if (check.status === 'refused') return check;
  if (check.status === 'new')
    return {
      status: 'new',
      head,
      rules: check.hasRules
        ? { error: check.ruleError, ...seen, ...(check.newKeys && { newKeys: check.newKeys }) }
        : undefined,
    };
  const { status, answer } = check;
  if (answer instanceof RingfoldError) return { status, outcome: { ok: false, error: answer } };
  return { status, outcome: Object.assign(appendResult(answer, item.appendId), { ok: true } as const) };
}
