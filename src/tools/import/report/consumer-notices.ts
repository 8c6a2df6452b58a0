import type { ConsumerStatus } from '../../../client/consume-types.js';
import type { AppendItem, CallOptions, Client, NewEvent } from '../../../client/types.js';
import { accepts, type FilteredEvent } from '../../../core/consumer-filter.js';
import { RingfoldError } from '../../../core/errors.js';
import { eventTypeOf } from '../../../core/shop/profile/change.js';
import { factsOf } from '../../../core/shop/profile/lists/dated-row.js';
import { TAG_EVENTS } from '../../../core/shop/profile/tags.js';
import { statementIn } from '../compare/lists/row-statement.js';
import type { ImportStore } from '../import-store.js';

/** Listing consumers waits for every node, and a hanging node must not stop the import. */
const LIST_DEADLINE_MS = 5000;

/** Marks an import's appends as imported, and announces each consumer before the first event for it is written. */
export class ConsumerNotices {
  /** The consumers that get events of the import. */
  readonly consumers: string[] = [];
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
    let unannounced: Promise<Set<ConsumerStatus>> | undefined;
    const announce = async (events: readonly FilteredEvent[]) => {
      if (events.length === 0) return;
      unannounced ??= this.#listConsumers(client, callOptions);
      await this.#announce(events, await unannounced);
    };
    return {
      checkAppends: store.checkAppends.bind(store),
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
        unannounced ??= this.#listConsumers(client, callOptions);
        const types = [
          ...factsOf(statementIn(report)).map(eventTypeOf),
          ...(report.import.tags ? TAG_EVENTS : []),
        ];
        const possible = types.map((type) => importedEvent(type));
        // Most rows change nothing, so a dry run of the report shows first whether the consumer gets any event.
        if ([...(await unannounced)].some((consumer) => firstFor(consumer, possible))) {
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

  async #announce(events: readonly FilteredEvent[], unannounced: Set<ConsumerStatus>): Promise<void> {
    for (const consumer of unannounced) {
      const { name } = consumer;
      const event = firstFor(consumer, events);
      if (event === undefined) continue;
      unannounced.delete(consumer);
      this.consumers.push(name);
      const text = announcementOf(name, event);
      this.#notified = this.#notified.then(() => this.#notify(text));
    }
    // Wait for announcements that other batches have started too.
    await this.#notified;
  }

  async #listConsumers(client: Client, callOptions: CallOptions): Promise<Set<ConsumerStatus>> {
    try {
      const consumers = await client.consumers.list({
        ...callOptions,
        deadlineMs: LIST_DEADLINE_MS,
      });
      return new Set(consumers);
    } catch (thrown) {
      const { code } = RingfoldError.from(thrown);
      if (code === 'CANCELLED') throw thrown;
      const reason =
        code === 'PERMISSION_DENIED'
          ? 'this account may not list them'
          : `they could not be listed (${code})`;
      await this.#notify(`Consumers may get the events of this import; ${reason}.`);
      return new Set();
    }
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

function announcementOf(consumer: string, { type, isImported }: FilteredEvent): string {
  if (!isImported)
    return `The consumer ${consumer} can get events of this export, such as ${type}: they keep their marks, and these were not imported.`;
  return `The consumer ${consumer} will get the new events of this import, such as ${type}. To leave them out, run it with \`imported: false\`, and then run \`ringfold consumers narrow ${consumer}\`.`;
}

function eventsOf(items: readonly AppendItem[]): FilteredEvent[] {
  const filtered: FilteredEvent[] = [];
  for (const { aggregate, events } of items) {
    const all: readonly NewEvent[] = Array.isArray(events) ? events : [events];
    for (const { type } of all) filtered.push(importedEvent(type, aggregate));
  }
  return filtered;
}
