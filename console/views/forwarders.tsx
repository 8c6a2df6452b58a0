/** A forwarder is a consumer that has the values of `ringfold forward`. */
import { CHECKPOINT_VALUE, SEGMENT_VALUE, stateCustomerId } from '../../src/core/forwarder-state.js';
import {
  ask,
  type Consumer,
  type ConsumerList,
  customerPath,
  unlessMissing,
  type ValueList,
} from '../api.js';
import { SEGMENTS_AGGREGATE } from '../feed.js';
import { printable } from '../format.js';
import { Card, Table } from '../parts/page.js';
import { useResource } from '../resource.js';
import { linkTo, withQuery } from '../route.js';
import { may, maySeeConsumers, useSession } from '../session.js';

const CONSUMERS_REFRESH_MS = 5000;
/** The values change only when a forwarder is started with other options. */
const VALUES_REFRESH_MS = 30_000;

export interface Forwarder {
  /** Undefined if it forwards other events, or could not store the name. */
  readonly segment?: string;
}

export interface ForwardingConsumer {
  readonly consumer: Consumer;
  readonly forwarder: Forwarder;
}

/** By the consumer's name. Empty for an account that may not read values. */
export function useForwarders(
  consumers: readonly Consumer[] = [],
): ReadonlyMap<string, Forwarder> | undefined {
  const session = useSession();
  const readable = may(session, 'read', 'customer') && !session.rights?.masked ? consumers : [];
  const key = JSON.stringify(
    readable.map(({ name, aggregates, processes }) => [name, aggregates, processes]),
  );
  const load = async () => new Map((await Promise.all(readable.map(forwarderEntry))).flat());
  return useResource(key, { load, refreshMs: VALUES_REFRESH_MS }).value;
}

async function forwarderEntry({ name, aggregates }: Consumer): Promise<[string, Forwarder][]> {
  const path = `${customerPath(stateCustomerId(name))}/values`;
  const names = (await ask<ValueList>(path)).values.map((value) => value.name);
  if (!names.includes(CHECKPOINT_VALUE)) return [];
  const hasSegment = aggregates.includes(SEGMENTS_AGGREGATE) && names.includes(SEGMENT_VALUE);
  const segment = hasSegment && (await ask<unknown>(`${path}/${SEGMENT_VALUE}`).catch(unlessMissing));
  return [[name, typeof segment === 'string' ? { segment } : {}]];
}

/** The forwarders that the account may see. */
export function useForwardingConsumers(): ForwardingConsumer[] {
  const maySee = maySeeConsumers(useSession());
  const list = useResource<ConsumerList>(withQuery('consumers', { limit: 1 }), {
    load: async (path) => (maySee ? await ask(path) : { consumers: [] }),
    refreshMs: CONSUMERS_REFRESH_MS,
  });
  const { consumers = [] } = list.value ?? {};
  const forwarders = useForwarders(consumers);
  return consumers.flatMap((consumer) => {
    const forwarder = forwarders?.get(consumer.name);
    return forwarder === undefined ? [] : { consumer, forwarder };
  });
}

export function ForwardersCard({ rows }: { rows: readonly ForwardingConsumer[] }) {
  if (rows.length === 0) return null;
  return (
    <Card title="Forwarders" aside="They post to other services">
      <Table
        rows={rows}
        keyOf={({ consumer }) => consumer.name}
        columns={{
          Forwarder: ({ consumer }) => (
            <a href={linkTo('consumers')}>
              <strong>{consumer.name}</strong>
            </a>
          ),
          Sends: (row) => <HandledEvents {...row} />,
          Status: ({ consumer }) => <ConsumerBadge consumer={consumer} />,
        }}
      />
    </Card>
  );
}

/** Such as "people who enter the segment vip", or "tagged events of customer". */
export function HandledEvents({ consumer, forwarder }: { consumer: Consumer; forwarder?: Forwarder }) {
  const { aggregates, eventTypes, imported } = consumer;
  const changes = aggregates.join() === SEGMENTS_AGGREGATE ? changeWords(eventTypes) : '';
  if (changes === '') {
    const types = printable(eventTypes.join(', ')) || 'all';
    const exception = imported === false ? ', except imported ones' : '';
    return <span>{`${types} events of ${aggregates.join(', ')}${exception}`}</span>;
  }
  const segment = forwarder?.segment;
  return (
    <span>
      people who {changes}{' '}
      {segment === undefined ? (
        'a segment'
      ) : (
        <>
          the segment <a href={linkTo('segments', segment)}>{printable(segment)}</a>
        </>
      )}
      {eventTypes.some((type) => type.startsWith('backfill-')) && backfillWords(eventTypes)}
    </span>
  );
}

function changeWords(types: readonly string[]): string {
  const has = (change: string) => types.includes(change) || types.includes(`backfill-${change}`);
  return [has('entered') && 'enter', has('left') && 'leave'].filter(Boolean).join(' or ');
}

function backfillWords(types: readonly string[]): string {
  return `, ${types.every((type) => type.startsWith('backfill-')) ? 'only' : 'also'} in backfills`;
}

export function ConsumerBadge({ consumer }: { consumer: Consumer }) {
  const [tone, condition] = conditionOf(consumer);
  return <span class={`badge ${tone}`}>{condition}</span>;
}

function conditionOf({
  waitingCount,
  parkedCount,
  processes,
  appendsBehind,
  unserved,
}: Consumer): [tone: string, text: string] {
  if (waitingCount > 0 || unserved) return ['problem', 'Blocked'];
  if (processes === 0) return ['warning', 'Not running'];
  if (parkedCount > 0) return ['warning', 'Has parked events'];
  return ['good', appendsBehind > 0 ? 'Working' : 'Up to date'];
}
