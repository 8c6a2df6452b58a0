import { randomUUID } from 'node:crypto';
import {
  type AnyEvent,
  type DefaultRecord,
  defaultProcessorPartition,
  defaultProcessorVersion,
  EmmettError,
  type MessageConsumer,
  type MessageConsumerOptions,
  type MessageProcessor,
  type ProjectorOptions,
  projector,
  type ReactorOptions,
  reactor,
} from '@event-driven-io/emmett';
import type { RingfoldCheckpoint } from './checkpoints.js';
import { type AnyProcessor, ConsumerRun, type Registration } from './consumer-run.js';
import type { RingfoldReadEventMetadata } from './messages.js';
import { checkOptions } from './options.js';
import type { Streams } from './streams.js';

export type RingfoldMessageMetadata = RingfoldReadEventMetadata & { readonly checkpoint: RingfoldCheckpoint };

type Processor<EventType extends AnyEvent> = MessageProcessor<
  EventType,
  RingfoldMessageMetadata,
  DefaultRecord,
  RingfoldCheckpoint
>;

export interface RingfoldConsumerOptions extends MessageConsumerOptions {
  /**
   * Lets processors that keep their own checkpoints go on in a cluster that was restored from a backup, although they
   * have handled events that the backup lacks. Default: false, and `start()` rejects.
   */
  continueAfterRestore?: boolean;
}

interface CheckpointOptions {
  version?: number;
  partition?: string;
  startFrom?: unknown;
  checkpoints?: unknown;
}

/** Gives the events of all streams to processors: at least once, and those of a stream in order. */
export class RingfoldConsumer implements MessageConsumer {
  readonly consumerId: string;
  private readonly streams: Streams;
  private readonly running: Set<RingfoldConsumer>;
  private readonly registrations: Registration[];
  private readonly continuesAfterRestore: boolean;
  private run: ConsumerRun | undefined;

  /** @param running this consumer is a member while it runs */
  constructor(streams: Streams, running: Set<RingfoldConsumer>, options: RingfoldConsumerOptions) {
    checkOptions('consumer', options);
    this.continuesAfterRestore = options.continueAfterRestore ?? false;
    this.streams = streams;
    this.running = running;
    this.consumerId = options.consumerId ?? randomUUID();
    this.registrations = (options.processors ?? []).map((processor) => ({ processor }));
  }

  get isRunning(): boolean {
    return this.running.has(this);
  }

  get processors(): AnyProcessor[] {
    return this.registrations.map(({ processor }) => processor);
  }

  /** Adds a reactor. Ringfold keeps its checkpoint, unless you pass `checkpoints`. */
  reactor<EventType extends AnyEvent = AnyEvent>(
    options: ReactorOptions<EventType, RingfoldMessageMetadata, DefaultRecord, RingfoldCheckpoint>,
  ): Processor<EventType> {
    checkOptions('reactor', options);
    if (options.eachMessage !== undefined && options.eachBatch !== undefined)
      throw new EmmettError('a reactor takes eachMessage or eachBatch: remove one of them');
    const processor: Processor<EventType> = reactor({
      ...options,
      // Emmett's reactor accepts `eachBatch`, but never calls it.
      eachBatch: undefined,
      eachMessage: options.eachMessage ?? ((message, context) => options.eachBatch([message], context)),
    });
    this.register(processor, options);
    return processor;
  }

  /** Adds a projector. Ringfold keeps its checkpoint, unless you pass `checkpoints`. */
  projector<EventType extends AnyEvent = AnyEvent>(
    options: ProjectorOptions<EventType, RingfoldMessageMetadata, DefaultRecord, RingfoldCheckpoint>,
  ): Processor<EventType> {
    checkOptions('projector', options);
    const { processorId, projection, truncateOnStart, hooks } = options;
    if (processorId === undefined && projection.name === undefined)
      throw new EmmettError(
        'a projector needs a processorId or a projection with a name, to find its checkpoint',
      );
    // A read model that is emptied needs all events again.
    const truncates = truncateOnStart === true;
    if (truncates && projection.truncate === undefined)
      throw new EmmettError('truncateOnStart needs a projection with a truncate function');
    const startFrom = truncates ? ('BEGINNING' as const) : undefined;
    const completed = { startFrom, version: projection.version, ...options };
    // Emmett's projector leaves it to the store to call `projection.init`.
    const onInit = async (context: DefaultRecord) => {
      const version = completed.version ?? defaultProcessorVersion;
      await projection.init?.({ version, status: 'active', registrationType: 'async', context });
      await hooks?.onInit?.(context);
    };
    const processor = projector({ ...completed, hooks: projection.init ? { ...hooks, onInit } : hooks });
    this.register(processor, completed, truncates);
    return processor;
  }

  /** Resolves when all processors have stopped. If one fails, all stop, and this rejects with its error. */
  async start(): Promise<void> {
    if (this.isRunning) return await this.run?.ended;
    if (this.registrations.length === 0)
      throw new EmmettError('add a processor before you start the consumer');
    this.running.add(this);
    this.run = new ConsumerRun(this.streams, this.registrations, this.continuesAfterRestore);
    try {
      await this.run.ended;
    } finally {
      this.running.delete(this);
    }
  }

  /** Resolves when every processor has handled what was stored at its start, or has stopped. */
  async whenCaughtUp(): Promise<void> {
    if (this.run === undefined) throw new EmmettError('start the consumer before you wait for it');
    await this.run.caughtUp();
  }

  /** Waits for running handlers and saves the checkpoints. Inside a handler, return `{ type: 'STOP' }` instead. */
  async stop(): Promise<void> {
    this.run?.stop();
    // `start` reports the failure.
    await this.run?.ended.catch(() => undefined);
  }

  close(): Promise<void> {
    return this.stop();
  }

  private register(processor: AnyProcessor, options: CheckpointOptions, truncates = false): void {
    if (this.isRunning) throw new EmmettError('stop the consumer before you add a processor');
    const {
      version = defaultProcessorVersion,
      partition = defaultProcessorPartition,
      startFrom = 'CURRENT',
    } = options;
    const place = { customerId: `emmett:${processor.id}`, name: `checkpoint:${partition}:${version}` };
    const resumes = startFrom === 'CURRENT';
    this.registrations.push(
      options.checkpoints === undefined ? { processor, place, resumes, truncates } : { processor },
    );
  }
}
