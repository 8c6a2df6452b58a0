import { setMaxListeners } from 'node:events';
import { EmmettError, type MessageConsumerOptions, onShutdown } from '@event-driven-io/emmett';
import { type Refusal, refusalOf, remedyFor } from './after-restore.js';
import { type CheckpointPlace, parsePosition, StoredCheckpoint, toCheckpoint } from './checkpoints.js';
import { toMessage } from './messages.js';
import type { Streams } from './streams.js';

export type AnyProcessor = NonNullable<MessageConsumerOptions['processors']>[number];

export interface Registration {
  readonly processor: AnyProcessor;
  /** Absent: the processor keeps its checkpoint itself. */
  readonly place?: CheckpointPlace;
  /** It starts at the checkpoint that is stored there. As in Emmett, `startFrom` counts only until it has saved one. */
  resumes?: boolean;
  /** Each start empties its read model, so it never resumes. */
  readonly truncates?: boolean;
}

/** Where a processor's subscription begins, and how many messages the processor was given. */
type Progress = ReturnType<typeof parsePosition> & { hasBegun: boolean };

/** A consumer from one start to its stop. Each processor has a subscription of its own, so none waits for another. */
export class ConsumerRun {
  private readonly streams: Streams;
  private readonly continuesAfterRestore: boolean;
  private readonly stopping = new AbortController();
  private readonly failures: unknown[] = [];
  private readonly catchUps: Promise<void>[] = [];
  private isShuttingDown = false;
  /** Rejects with the first failure, once all processors have ended. */
  readonly ended: Promise<void>;

  constructor(streams: Streams, registrations: readonly Registration[], continuesAfterRestore: boolean) {
    this.streams = streams;
    this.continuesAfterRestore = continuesAfterRestore;
    setMaxListeners(0, this.stopping.signal);
    this.ended = this.runAll(registrations);
  }

  async caughtUp(): Promise<void> {
    await Promise.all(this.catchUps);
    if (this.failures.length > 0) throw this.failures[0];
  }

  stop(): void {
    this.stopping.abort();
  }

  private readonly fail = (error: unknown): void => {
    this.failures.push(error);
    this.stop();
  };

  private async runAll(registrations: readonly Registration[]): Promise<void> {
    // Each processor listens for SIGTERM, and so does this run. That is not a leak.
    const listenerCount = process.getMaxListeners() === 0 ? 0 : registrations.length + 1;
    process.setMaxListeners(process.getMaxListeners() + listenerCount);
    // Emmett's processors catch SIGTERM and close themselves; open subscriptions would keep the process alive.
    const stopListening = onShutdown(() => {
      this.isShuttingDown = true;
      this.stop();
    });
    await Promise.all(
      registrations.map(async (registration) => {
        let onCaughtUp = () => {};
        this.catchUps.push(
          new Promise((resolve) => {
            onCaughtUp = resolve;
          }),
        );
        await this.run(registration, onCaughtUp).catch(this.fail);
        onCaughtUp();
      }),
    );
    stopListening();
    process.setMaxListeners(Math.max(0, process.getMaxListeners() - listenerCount));
    if (this.failures.length > 0) throw this.failures[0];
  }

  private async run(registration: Registration, onCaughtUp: () => void): Promise<void> {
    const { processor, place, resumes, truncates } = registration;
    if (processor.isActive) throw new EmmettError(`the processor ${processor.id} is running already`);
    const stored = place && new StoredCheckpoint(this.streams.client, place, this.fail);
    const saved = await stored?.load();
    try {
      const asked = await processor.start({});
      const progress = { ...parsePosition((resumes ? saved : asked) ?? 'BEGINNING'), hasBegun: false };
      for (;;) {
        try {
          return await this.follow(processor, progress, stored, onCaughtUp);
        } catch (thrown) {
          const refusal = refusalOf(thrown);
          if (refusal === undefined) throw thrown;
          progress.from = { checkpoint: this.accepted(refusal, registration, progress) };
        }
      }
    } finally {
      await stored?.flush();
      if (stored?.hasSaved && !truncates) registration.resumes = true;
      if (processor.isActive || !this.isShuttingDown) await processor.close({});
    }
  }

  /** Returns the checkpoint that a restored cluster offers, if the processor may take it. */
  private accepted(
    refusal: Refusal,
    { processor, place, resumes }: Registration,
    progress: Progress,
  ): string {
    // The backup holds another checkpoint than a running processor has, and the next save would conflict with it.
    const mustReload = place !== undefined && progress.hasBegun;
    // A checkpoint that came from the backup is ahead of it only because partitions are copied a moment apart.
    const isFromBackup = resumes === true && !refusal.skipsEvents;
    const isAllowed = !mustReload && (isFromBackup || this.continuesAfterRestore);
    if (isAllowed && refusal.offer !== undefined) return refusal.offer;
    throw remedyFor(refusal, processor.id, { mustReload, isStoredHere: place !== undefined });
  }

  private async follow(
    processor: AnyProcessor,
    progress: Progress,
    stored: StoredCheckpoint | undefined,
    onCaughtUp: () => void,
  ): Promise<void> {
    const { streams, stopping } = this;
    if (stopping.signal.aborted) return;
    const subscription = streams.client.subscribe({ from: progress.from, aggregates: streams.aggregates });
    stopping.signal.addEventListener('abort', () => subscription.close());
    for await (const item of subscription) {
      // A closed processor ignores messages: its checkpoint must not pass them.
      if (!processor.isActive) return;
      progress.hasBegun = true;
      if (item.kind === 'caughtUp') {
        stored?.save(toCheckpoint(progress.count, item.checkpoint));
        await stored?.flush();
        onCaughtUp();
      } else if (item.event.aggregate === streams.aggregateOf(item.event.customerId)) {
        const message = toMessage(item.event);
        const checkpoint = toCheckpoint(++progress.count, item.checkpoint);
        const result = await processor.handle(
          [{ ...message, metadata: { ...message.metadata, checkpoint } }],
          {},
        );
        if (result?.type === 'STOP' && result.error !== undefined) throw result.error;
        stored?.save(checkpoint);
        if (result?.type === 'STOP') return;
      }
    }
  }
}
