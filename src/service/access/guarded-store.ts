import { ALL } from '../../core/access/account.js';
import { type Caller, CUSTOMER } from '../../core/access/caller.js';
import type { SearchContext } from '../../core/access/gate.js';
import type { CustomerQueries } from '../../core/customer-queries.js';
import type { CallContext, CustomerStore, GetRequest } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { ReadLog } from '../../ports/read-log.js';
import type { AccountGate } from './account-gate.js';
import { discreetly, MaskedReads, type Reads } from './masked-reads.js';

export interface GuardOptions {
  gate: AccountGate;
  model: Model;
  /** Undefined: reads leave no trace. */
  readLog: ReadLog | undefined;
}

/** Lets each caller do what its rights allow. A refusal may be thrown at once, before a promise is made. */
export function guardedStore(store: CustomerStore, { gate, model, readLog }: GuardOptions): CustomerStore {
  const maskedReads = new MaskedReads(store, model);
  const readsFor = (caller: Caller | undefined): Reads => (caller?.rights.masked ? maskedReads : store);
  const streamReads = (
    call: string,
    request: Pick<GetRequest, 'customerId' | 'aggregateType'>,
    { principal, isSearch }: CallContext & Partial<SearchContext>,
  ) => {
    const { customerId, aggregateType: aggregate } = request;
    const caller = gate.callerOf(principal);
    caller?.need('read', aggregate);
    if (isSearch) readLog?.add(principal, 'search', { aggregate });
    else readLog?.add(principal, call, { customerId, aggregate });
    return readsFor(caller);
  };
  return {
    get: (request, context) => streamReads('get', request, context).get(request, context),
    read: (request, context) => streamReads('read', request, context).read(request, context),
    explain: async (request, context) => streamReads('explain', request, context).explain(request, context),

    subscribe(request, context) {
      const caller = gate.callerOf(context.principal);
      const aggregateTypes =
        caller === undefined ? request.aggregateTypes : readable(request.aggregateTypes, caller);
      readLog?.add(context.principal, 'subscribe', { aggregates: aggregateTypes });
      return readsFor(caller).subscribe({ ...request, aggregateTypes }, context);
    },

    getValues(request, context) {
      const caller = gate.callerOf(context.principal);
      const names =
        caller === undefined || caller.seesAllOf(CUSTOMER)
          ? request.names
          : readable(request.names, caller, 'values');
      readLog?.add(context.principal, 'getValues', { customerId: request.customerId, names });
      return store.getValues(names === request.names ? request : { ...request, names }, context);
    },

    append(request, context) {
      gate.callerOf(context.principal)?.need('append', request.aggregateType);
      return store.append(request, context);
    },

    write(request, context) {
      gate.callerOf(context.principal)?.needToWrite(request);
      return store.write(request, context);
    },

    async remove(request, context) {
      gate.callerOf(context.principal)?.need('remove', request.aggregateType ?? ALL);
      return await store.remove(request, context);
    },

    export(request, context) {
      const caller = gate.callerOf(context.principal);
      if (caller !== undefined && !caller.rights.operate && !caller.seesAllOf(ALL))
        throw caller.lacks("--read '*' --unmasked");
      readLog?.add(context.principal, 'export', {
        customerId: request.customerId,
        partition: request.partition,
      });
      return store.export(request, context);
    },

    async restore(history, context) {
      // A history names its own actors and times, and passes neither schemas nor stages.
      gate.callerOf(context.principal)?.needOperate();
      return await store.restore(history, context);
    },
  };
}

/** A request for all, which names none, becomes one for all that the caller may read. @throws PERMISSION_DENIED */
function readable(
  asked: readonly string[],
  caller: Caller,
  right: 'read' | 'values' = 'read',
): readonly string[] {
  const granted = caller.rights[right];
  for (const name of asked) caller.need(right, name);
  if (granted.length === 0) caller.need(right, ALL);
  return asked.length > 0 || granted.includes(ALL) ? asked : granted;
}

/** As `guardedStore`. No mask reaches into keys and totals, so a masked account needs a grant for each. */
export function guardedQueries(
  queries: CustomerQueries,
  { gate, model, readLog }: GuardOptions,
): CustomerQueries {
  const ask = <Page>(
    kind: 'indexes' | 'projections',
    name: string,
    principal: string,
    page: () => Promise<Page>,
  ) => {
    const caller = gate.callerOf(principal);
    const sources = model[kind].filter((one) => one.name === name).map(({ aggregateType }) => aggregateType);
    const seesSources = caller === undefined || sources.every((type) => caller.seesAllOf(type));
    if (!seesSources) caller.need(kind, name);
    // The key that is searched for is personal data, so it stays out of the log.
    readLog?.add(principal, kind === 'indexes' ? 'find' : 'readProjection', { name });
    return seesSources ? page() : discreetly(page);
  };
  return {
    async find(request, context) {
      const { principal } = context;
      const page = () => queries.find(request, context);
      if (request.index !== undefined) return await ask('indexes', request.index, principal, page);
      const caller = gate.callerOf(principal);
      if (!caller?.rights.operate) caller?.need('read', CUSTOMER);
      readLog?.add(principal, 'list', {});
      return await page();
    },
    readProjection: async (request, context) =>
      ask('projections', request.projection, context.principal, () =>
        queries.readProjection(request, context),
      ),
  };
}
