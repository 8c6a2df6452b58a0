import { ABSENT_IF_EMPTY, callCodec, plain, v1 } from '../codec/plain.js';
import { restoreBackupCodec } from '../codec/restore-step.js';
import { appendCodec } from '../codec/wire/append.js';
import { checkAppendsCodec } from '../codec/wire/check-appends.js';
import { STREAM_RULES } from '../codec/wire/checks.js';
import { awaitErasureCodec } from '../codec/wire/erasure.js';
import { explainCodec } from '../codec/wire/explain.js';
import { findCodec, readProjectionCodec, readTotalsCodec } from '../codec/wire/find.js';
import { getCodec } from '../codec/wire/get.js';
import { exportCodec, restoreCodec } from '../codec/wire/history.js';
import { readCodec } from '../codec/wire/read.js';
import { getReadableModelCodec } from '../codec/wire/readable-model.js';
import { removeCodec } from '../codec/wire/remove.js';
import { subscribeCodec } from '../codec/wire/subscribe.js';
import { getValuesCodec, writeCodec } from '../codec/wire/write.js';
import { ALL } from '../core/access/account.js';
import type { SearchContext } from '../core/access/authentication-gate.js';
import { CUSTOMER } from '../core/access/caller.js';
import type { CallContext, Consistency } from '../core/customer-store.js';
import { FEATURE_LEVELS } from '../core/feature-levels.js';
import { LIMITS } from '../core/limits.js';
import { needToSeeSchema, otherAggregatesFor, readableModel } from '../core/readable-model.js';
import type { RedactRequest, RedactResult } from '../core/redaction.js';
import { IDENTITY_AGGREGATE } from '../core/reserved-names.js';
import { ACCESS_REPORT_CALLS } from './access-report-calls.js';
import { filterAppends } from './append-rights.js';
import { call, type LoggedRead, type Need, type OwnerRoute, table } from './call.js';
import { CONSUMER_CALLS } from './consumer-calls.js';
import { DIRECTORY_CALLS } from './directory-calls.js';
import { hideFoldFailures, maskBatches, maskExplanation, maskState, maskSteps } from './masks.js';
import { PEOPLE_CALLS } from './people-calls.js';
import { REPORT_CALLS } from './report-calls.js';
import { SEGMENT_CALLS } from './segment-calls.js';

export const CUSTOMER_STORE_SERVICE_NAME = 'ringfold.v1.CustomerStore';

const READ_AT_OWNER: OwnerRoute<{ customerId: string; consistency?: Consistency }> = {
  customer: ({ customerId }) => customerId,
  skipsCopies: ({ consistency }) => consistency === 'linearizable',
  effect: () => 'none',
};

/** A write with an append id is applied once, however often it is sent. */
const WRITE_AT_OWNER: OwnerRoute<{ customerId: string; appendId: Uint8Array }> = {
  customer: ({ customerId }) => customerId,
  skipsCopies: () => true,
  effect: ({ appendId }) => (appendId.length > 0 ? 'idempotent' : 'not_idempotent'),
};

const SKIPPED_RULES: Need<{ skipsRules?: boolean }> = {
  level: FEATURE_LEVELS.skippedRules,
  to: 'skip rules',
  when: ({ skipsRules }) => skipsRules === true,
};

/** The calls of proto/ringfold/v1/customer_store.proto. call.ts explains the fields. */
export const DATA_CALLS = table(CUSTOMER_STORE_SERVICE_NAME, {
  get: call({
    kind: 'lookup',
    codec: getCodec,
    route: { ...READ_AT_OWNER, followsSplit: true },
    right: (caller, { aggregateType }) => caller.need('read', aggregateType),
    logAs: streamRead('get'),
    isFolded: true,
    mask: maskState,
    metric: { name: 'lookups', result: ({ status }) => status },
    exchangeField: 3,
    answerBytes: (result) => (result.status === 'found' ? result.state.length : 0),
  }),

  append: call({
    kind: 'command',
    retry: 'with_append_id',
    codec: appendCodec,
    route: WRITE_AT_OWNER,
    needs: [SKIPPED_RULES],
    right: (caller, request) => caller.needForAppend(request),
    rightToSend: (caller) => caller.needAny('append'),
    exchangeField: 4,
  }),

  checkAppends: call({
    kind: 'command',
    retry: 'safe',
    codec: checkAppendsCodec,
    route: { ...READ_AT_OWNER, skipsCopies: () => true, followsSplit: true },
    right: (caller) => caller.needAny('append'),
    rightToSend: (caller) => caller.needAny('append'),
    filter: filterAppends,
    // The verdicts of rules depend on the state, so a check counts as a read.
    logAs: streamRead('checkAppends'),
    exchangeField: 21,
  }),

  write: call({
    kind: 'command',
    retry: 'with_append_id',
    codec: writeCodec,
    route: WRITE_AT_OWNER,
    needs: [SKIPPED_RULES],
    right: (caller, request) => caller.needToWrite(request),
    rightToSend: (caller) => caller.needAnyWrite(),
    exchangeField: 9,
  }),

  getValues: call({
    kind: 'lookup',
    codec: getValuesCodec,
    route: READ_AT_OWNER,
    // Values have no masks, so a masked account needs a grant for each name.
    right(caller, { names }) {
      if (!caller.seesAllOf(CUSTOMER)) caller.needEach('values', names);
    },
    narrow: (caller, request) =>
      caller.seesAllOf(CUSTOMER) ? request : { ...request, names: caller.narrow('values', request.names) },
    logAs: ({ customerId, names }) => ['getValues', { customerId, names }],
    metric: { name: 'valueLookups' },
    exchangeField: 10,
    answerBytes: ({ values }) => sum(values, ({ value }) => value.length),
  }),

  remove: call({
    kind: 'command',
    codec: removeCodec,
    route: { customer: ({ customerId }) => customerId, effect: () => 'not_idempotent' },
    right: (caller, { aggregateType }) => caller.need('remove', aggregateType ?? ALL),
    metric: { name: 'removes' },
    exchangeField: 5,
  }),

  redact: call({
    kind: 'command',
    hasSteps: true,
    codec: callCodec<RedactRequest, RedactResult>(
      plain(v1.RedactRequest, STREAM_RULES),
      plain(v1.RedactResponse, { otherIds: ABSENT_IF_EMPTY }),
    ),
    route: { customer: ({ customerId }) => customerId, effect: () => 'idempotent', followsSplit: true },
    right(caller, { aggregateType, replacement }) {
      caller.need('remove', aggregateType);
      // Require unmasked read access, because the outcome reveals which fields the event has and what its schema
      // accepts.
      if (!caller.seesAllOf(aggregateType)) throw caller.lacks(`--read ${aggregateType} --unmasked`);
      // A custom replacement needs the right to append, because it can write any data, such as another amount.
      if (replacement.length > 0) caller.need('append', aggregateType);
    },
  }),

  awaitErasure: call({
    kind: 'long_poll',
    retry: 'safe',
    readsPartitions: true,
    codec: awaitErasureCodec,
    route: 'any_node',
    right: (caller) => caller.needAny('remove'),
  }),

  read: call({
    kind: 'scan',
    codec: readCodec,
    route: READ_AT_OWNER,
    right: (caller, { aggregateType }) => caller.need('read', aggregateType),
    logAs: streamRead('read'),
    mask: maskBatches,
    metric: { name: 'reads', eventCount: ({ events }) => events.length },
    exchangeField: 19,
  }),

  explain: call({
    kind: 'report',
    codec: explainCodec,
    route: READ_AT_OWNER,
    right: (caller, { aggregateType }) => caller.need('read', aggregateType),
    logAs: streamRead('explain'),
    isFolded: true,
    mask: maskExplanation,
  }),

  subscribe: call({
    kind: 'subscription',
    isEndless: true,
    readsPartitions: true,
    codec: subscribeCodec,
    route: 'any_node',
    // The right to read `customer` also covers the identity events, because such a caller can already look up every
    // person. Masks hide the data of those events.
    right: (caller, { aggregateTypes }) =>
      caller.needEach(
        'read',
        aggregateTypes.filter((type) => type !== IDENTITY_AGGREGATE || !caller.has('read', CUSTOMER)),
      ),
    narrow: (caller, request) => ({
      ...request,
      aggregateTypes: caller.narrow('read', request.aggregateTypes),
    }),
    logAs: ({ aggregateTypes }) => ['subscribe', { aggregates: aggregateTypes }],
    mask: maskSteps,
    metric: { name: 'subscriptions', eventCount: ({ events }) => events.length },
  }),

  getReadableModel: call({
    kind: 'report',
    codec: getReadableModelCodec,
    route: 'any_node',
    right(caller, { withOutline, withNames, withBuilds, withSchema }) {
      if (withOutline && !caller.seesAllOf(ALL)) throw caller.lacks("--read '*' --unmasked");
      // An import or a restore ends by asking for builds, and its account may have no right to read.
      if ((withBuilds || withSchema) && !withNames) needToSeeSchema(caller);
      else caller.needAny('read');
    },
    narrow: (caller, request) => ({ ...request, isMasked: caller.rights.masked }),
    filter: (getAll, access) => async (request, context) => {
      const caller = access.callerOf(context.principal);
      const all = await getAll(request, context);
      if (caller === undefined) return all;
      return {
        ...all,
        // A node offers `otherAggregates` once the cluster is upgraded.
        ...readableModel(access.model, caller, all.otherAggregates !== undefined),
        otherAggregates: otherAggregatesFor(caller, all),
      };
    },
  }),

  export: call({
    kind: 'scan',
    readsPartitions: true,
    codec: exportCodec,
    route: 'any_node',
    right(caller) {
      if (!caller.rights.operate && !caller.seesAllOf(ALL)) throw caller.lacks("--read '*' --unmasked");
    },
    logAs: ({ customerId, partition }) => ['export', { customerId, partition }],
  }),

  restore: call({
    kind: 'command',
    retry: 'safe',
    codec: restoreCodec,
    route: { customer: ({ customerHash }) => customerHash, effect: () => 'idempotent' },
    // Only operators may restore, because restored events bring their own actors and times, and skip schemas and
    // stages.
    right: (caller) => caller.needOperate(),
    rightToSend: (caller) => caller.needOperate(),
  }),

  restoreBackup: call({
    kind: 'command',
    retry: 'safe',
    codec: restoreBackupCodec,
    route: 'any_node',
    right: (caller) => caller.needOperate(),
    rightToSend: (caller) => caller.needOperate(),
    // After a restore installs the backup's accounts, the command's token is invalid. Admit its retries: a step of a
    // finished restore stores no data.
    isExempt: ({ restoreId }, { restore }) => restore?.restoreId === restoreId,
  }),

  find: call({
    kind: 'page',
    readsPartitions: true,
    codec: findCodec,
    route: 'any_node',
    right(caller, { index }, model) {
      if (index !== undefined) caller.needView('indexes', index, model);
      else if (!caller.rights.operate) caller.need('read', CUSTOMER);
    },
    // The key is personal data, so it stays out of the log.
    logAs: ({ index }) => (index === undefined ? ['list', {}] : ['find', { name: index }]),
    filter: hideFoldFailures('indexes', ({ index }) => index),
    exchangeField: 11,
    answerBytes: ({ customers }) =>
      sum(customers, ({ customerId }) => customerId.length + LIMITS.keyBytesMax),
  }),

  readProjection: call({
    kind: 'page',
    readsPartitions: true,
    codec: readProjectionCodec,
    route: 'any_node',
    right: (caller, { projection }, model) => caller.needView('projections', projection, model),
    logAs: ({ projection }) => ['readProjection', { name: projection }],
    filter: hideFoldFailures('projections', ({ projection }) => projection),
    exchangeField: 12,
    answerBytes: ({ entries }) => sum(entries, ({ value }) => value.length + LIMITS.keyBytesMax),
  }),

  readTotals: call({
    kind: 'page',
    readsPartitions: true,
    codec: readTotalsCodec,
    route: 'any_node',
    right: (caller, { index }, model) => caller.needView('indexes', index, model),
    logAs: ({ index }) => ['readTotals', { name: index }],
    filter: hideFoldFailures('indexes', ({ index }) => index),
    exchangeField: 22,
    answerBytes: ({ totals }) => totals.length * LIMITS.keyBytesMax,
  }),

  ...CONSUMER_CALLS,
  ...PEOPLE_CALLS,
  ...REPORT_CALLS,
  ...SEGMENT_CALLS,
  ...DIRECTORY_CALLS,
  ...ACCESS_REPORT_CALLS,

  watchRoutes: call({
    kind: 'stream',
    isEndless: true,
    codec: callCodec(
      plain(v1.WatchRoutesRequest, { sendsClusterId: ABSENT_IF_EMPTY }),
      plain(v1.WatchRoutesResponse, { featureLevel: ABSENT_IF_EMPTY, originClusterIds: ABSENT_IF_EMPTY }),
    ),
    route: 'any_node',
    right: 'any_caller',
  }),
});

/**
 * Describes a stream's read for the read log. For a search it omits the customer id, because that is the search text,
 * which may be personal data.
 */
function streamRead(name: string) {
  return (
    { customerId, aggregateType: aggregate }: { customerId: string; aggregateType: string },
    { isSearch }: CallContext & Partial<SearchContext>,
  ): LoggedRead => (isSearch ? ['search', { aggregate }] : [name, { customerId, aggregate }]);
}

function sum<Item>(items: readonly Item[], amountOf: (item: Item) => number): number {
  let total = 0;
  for (const item of items) total += amountOf(item);
  return total;
}
