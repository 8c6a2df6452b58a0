/**
 * Checks a stream that `restore --customer` will store against the unique indexes. Only nodes have the model, and a
 * stream may need many requests. So each answer has a continuation with the state so far, and the node keeps nothing.
 *
 * An error names the key and its holder, because an account that may restore may also export everything.
 */
import type { CallContext, KeyCheck } from '../../core/customer-store.js';
import { invalidArgument } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { withoutAmount } from '../../core/model/index-keys.js';
import { isOutgoing } from '../../core/model/rollout.js';
import { keyChangesOf } from '../../core/model/unique-keys.js';
import { newestState } from '../../core/model/upgrade-state.js';
import type { Index } from '../../core/model/view-types.js';
import { latin1Text, parseJsonBytes } from '../../lib/binary/bytes.js';
import { addedKeys, type KeyEnvironment } from '../unique/key-checks.js';
import { takes } from '../views/derive-step.js';
import type { ViewsJob } from '../views/views-job.js';

/** @returns the continuation, or undefined if no index needs the stream. @throws as `KeyReserver.checkFree` */
export async function checkRestoredKeys(
  { model, uniqueIndexes, featureLevel, keyReserver }: KeyEnvironment,
  views: ViewsJob,
  { customerId, aggregateType, events, continuation }: KeyCheck & { readonly customerId: string },
  context: CallContext,
): Promise<string | undefined> {
  const indexes = uniqueIndexes.filter(
    (one) => one.aggregateType === aggregateType && !isOutgoing(model, one),
  );
  if (indexes.length === 0 || featureLevel() < FEATURE_LEVELS.uniqueKeys) return undefined;
  const aggregate = model.aggregate(aggregateType);
  const [earlierState, touched]: [unknown, string[]] = continuation
    ? parsed(continuation)
    : [aggregate.initial, []];
  const cut = events[0]?.stateBefore;
  const initial = cut ? newestState(aggregate, parseJsonBytes(cut.state), cut.stateVersion) : earlierState;
  // A state's keys count only at the end, and only if the stream has one of the index's events.
  const due = indexes.filter(
    ({ keysOfEvent, name }) => keysOfEvent || (events.length === 0 && touched.includes(name)),
  );
  const newEvents = events.map((event) => ({
    type: event.type,
    isImported: event.isImported,
    read: () => foldedEvent(event),
  }));
  const start = { aggregate: { ...aggregate, initial }, stored: undefined };
  for (const change of keyChangesOf(due, customerId, start, newEvents)) {
    const { index } = change;
    const own = (await views.keysOf(index, customerId, false))?.map((key) => latin1Text(withoutAmount(key)));
    const lacking = addedKeys(customerId, change, own ?? []).map((key) => ({
      version: index.version,
      key,
    }));
    const added = { index: index.name, keys: lacking, isRepair: false };
    if (added.keys.length > 0) await keyReserver.checkFree({ customerId, newKeys: [added], context });
  }
  const isTouched = (index: Index) =>
    touched.includes(index.name) || events.some(({ type }) => takes(index, aggregateType, type));
  return JSON.stringify([
    newEvents.reduce((state, { read }) => aggregate.fold(state, read()), initial),
    indexes.filter(isTouched).map(({ name }) => name),
  ]);
}

function parsed(continuation: string): [unknown, string[]] {
  try {
    const [state, names] = JSON.parse(continuation);
    return [state, names.map(String)];
  } catch {
    throw invalidArgument("the continuation is not from the answer to the stream's previous check");
  }
}
