import type { ConsumerStatus } from '../../../client/consume-types.js';
import type { AppendItem, CallOptions, Client, NewEvent } from '../../../client/types.js';
import { accepts, type FilteredEvent } from '../../../core/consumer-filter.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { eventTypeOf } from '../../../core/shop/profile/change.js';
import { factsOf } from '../../../core/shop/profile/lists/dated-row.js';
import { TAG_EVENTS } from '../../../core/shop/profile/tags.js';
import { statementIn } from '../compare/lists/row-statement.js';
import type { ImportStore } from '../import-store.js';

/** Listing consumers waits for every node, and a hanging node must not stop the import. */
const LIST_DEADLINE_MS = 5000;

interface Cluster {
  readonly marksImports: boolean;
  /** The consumers that have not been announced yet. */
  readonly unannounced: Set<ConsumerStatus>;
}

/** Marks an import's appends as imported, and announces each consumer before the first event for it is written. */
export class ConsumerNotices {
  /** The consumers that get events of the import. */
  readonly consumers: string[] = [];
  readonly warnings: string[] = [];
  readonly #notify: (text: string) => Promise<void>;
  #notified: Promise<unknown> = Promise.resolve();

  constructor(notify: (text: string) => Promise<void>) {
    this.#notify = notify;
  }

  /**
   * Wraps the store, so that appends are marked as imported and consumers are announced. Restored events keep the marks
   * that they have.
   */
  around(store: ImportStore, client: Client, callOptions: CallOptions): ImportStore {
    let cluster: Promise<Cluster> | undefined;
    const announce = async (events: readonly FilteredEvent[]) => {
      if (events.length === 0) return;
      cluster ??= this.#askCluster(client, callOptions);
      await this.#announce(events, await cluster);
    };
    return {
      checkAppends: store.checkAppends.bind(store),
      featureLevel: store.featureLevel.bind(store),
      getMany: store.getMany.bind(store),
      read: store.read.bind(store),
      find: store.find.bind(store),
      subscribe: store.subscribe.bind(store),
      person: store.person.bind(store),
      readableModel: store.readableModel.bind(store),
      appendMany: async (items, options) => {
        await announce(eventsOf(items));
        return await store.appendMany(
          items.map((item) => ({ imported: true, ...item })),
          options,
        );
      },
      report: async (report, options) => {
        cluster ??= this.#askCluster(client, callOptions);
        const types = [
          ...factsOf(statementIn(report)).map(eventTypeOf),
          ...(report.import.tags ? TAG_EVENTS : []),
        ];
        const possible = types.map((type) => importedEvent(type));
        // Most rows change nothing, so a dry run of the report shows first whether the consumer gets any event.
        if ([...(await cluster).unannounced].some((consumer) => firstFor(consumer, possible))) {
          const { events } = await store.report(
            { ...report, import: { ...report.import, isDryRun: true } },
            options,
          );
          await announce(events.map(({ type }) => importedEvent(type)));
        }
        await this.#notified;
        return await store.report(report, options);
      },
      restore: async (histories, options) => {
        await announce(histories.flatMap(({ events }) => events));
        return await store.restore(histories, options);
      },
    };
  }

  async #announce(events: readonly FilteredEvent[], { marksImports, unannounced }: Cluster): Promise<void> {
    if (!marksImports && events.some(({ isImported }) => isImported))
      this.#warn(
        'The events are not marked as imported, so consumers cannot leave them out. The cluster keeps such marks after `ringfold upgrade`.',
      );
    for (const consumer of unannounced) {
      const { name } = consumer;
      const event = firstFor(consumer, events);
      if (event === undefined) continue;
      unannounced.delete(consumer);
      this.consumers.push(name);
      const text = announcementOf(name, event, marksImports);
      this.#notified = this.#notified.then(() => this.#notify(text));
    }
    // Wait for announcements that other batches have started too.
    await this.#notified;
  }

  async #askCluster(client: Client, callOptions: CallOptions): Promise<Cluster> {
    const marksImports = (await client.featureLevel(callOptions)) >= FEATURE_LEVELS.importedEvents;
    try {
      const consumers = await client.consumers.list({
        ...callOptions,
        deadlineMs: LIST_DEADLINE_MS,
      });
      return { marksImports, unannounced: new Set(consumers) };
    } catch (thrown) {
      const { code } = RingfoldError.from(thrown);
      if (code === 'CANCELLED') throw thrown;
      const reason =
        code === 'PERMISSION_DENIED'
          ? 'this account may not list them'
          : `they could not be listed (${code})`;
      await this.#notify(`Consumers may get the events of this import; ${reason}.`);
      return { marksImports, unannounced: new Set() };
    }
  }

  #warn(warning: string): void {
    if (!this.warnings.includes(warning)) this.warnings.push(warning);
  }
}

function firstFor(
  { aggregates: aggregateTypes, eventTypes, imported }: ConsumerStatus,
  events: readonly FilteredEvent[],
): FilteredEvent | undefined {
  const filter = { aggregateTypes, eventTypes, skipsImported: imported === false };
  return events.find((event) => accepts(filter, event));
}

function importedEvent(type: string, aggregateType = 'customer'): FilteredEvent {
  return { aggregateType, type, isImported: true };
}

function announcementOf(
  consumer: string,
  { type, isImported }: FilteredEvent,
  marksImports: boolean,
): string {
  if (!isImported)
    return `The consumer ${consumer} can get events of this export, such as ${type}: they keep their marks, and these were not imported.`;
  const remedy = marksImports ? ' To leave them out, run it with `imported: false`.' : '';
  return `The consumer ${consumer} will get the new events of this import, such as ${type}.${remedy}`;
}

function eventsOf(items: readonly AppendItem[]): FilteredEvent[] {
  const filtered: FilteredEvent[] = [];
  for (const { aggregate, events } of items) {
    const all: readonly NewEvent[] = Array.isArray(events) ? events : [events];
    for (const { type } of all) filtered.push(importedEvent(type, aggregate));
  }
  return filtered;
}
