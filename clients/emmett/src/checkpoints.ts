import { bigInt, type CurrentMessageProcessorPosition, EmmettError } from '@event-driven-io/emmett';
import type { Client, ExpectedVersion, SubscribeOptions } from '../../../src/client/index.js';
import { isConflict } from './conflict.js';

/**
 * Where a processor stands. Emmett compares checkpoints with `<=`, but Ringfold's have no order, because partitions
 * advance independently. So this text begins with the number of messages that the processor was given.
 */
export type RingfoldCheckpoint = string;

export type Position = CurrentMessageProcessorPosition<RingfoldCheckpoint>;

export function toCheckpoint(count: bigint, subscriptionCheckpoint: string): RingfoldCheckpoint {
  return `${bigInt.toNormalizedString(count)}:${subscriptionCheckpoint}`;
}

export function parsePosition(position: Position): { count: bigint; from: SubscribeOptions['from'] } {
  if (position === 'BEGINNING') return { count: 0n, from: 'beginning' };
  if (position === 'END') return { count: 0n, from: 'now' };
  const parts = /^(\d{19}):(.+)$/.exec(position.lastCheckpoint);
  if (parts === null)
    throw new EmmettError(
      "lastCheckpoint must be the metadata.checkpoint of a message from Ringfold's consumer",
    );
  return { count: BigInt(parts[1]!), from: { checkpoint: parts[2]! } };
}

/** The value in which Ringfold keeps a processor's checkpoint. */
export interface CheckpointPlace {
  readonly customerId: string;
  readonly name: string;
}

/** Saves checkpoints in the background, one at a time and only the latest, so that handlers never wait for a disk. */
export class StoredCheckpoint {
  hasSaved = false;
  private readonly client: Client;
  private readonly place: CheckpointPlace;
  private readonly onFailure: (error: unknown) => void;
  private expected: ExpectedVersion = 'absent';
  private unsaved: RingfoldCheckpoint | undefined;
  private saving: Promise<void> | undefined;

  /** @param onFailure nothing is saved after it */
  constructor(client: Client, place: CheckpointPlace, onFailure: (error: unknown) => void) {
    this.client = client;
    this.place = place;
    this.onFailure = onFailure;
  }

  async load(): Promise<Position> {
    const found = await this.client.values.get<RingfoldCheckpoint>(this.place.customerId, this.place.name);
    this.expected = found?.version ?? 'absent';
    return found === undefined ? 'BEGINNING' : { lastCheckpoint: found.value };
  }

  save(checkpoint: RingfoldCheckpoint): void {
    this.unsaved = checkpoint;
    this.saving ??= this.saveLatest().catch((thrown: unknown) => {
      const message = `another process has moved the checkpoint of ${this.place.customerId}; run a processor only once`;
      this.onFailure(isConflict(thrown) ? new EmmettError(message) : thrown);
    });
  }

  async flush(): Promise<void> {
    await this.saving;
  }

  private async saveLatest(): Promise<void> {
    const { customerId, name } = this.place;
    while (this.unsaved !== undefined) {
      const checkpoint = this.unsaved;
      this.unsaved = undefined;
      const { version } = await this.client.values.put(customerId, name, checkpoint, {
        expected: this.expected,
      });
      this.expected = version;
      this.hasSaved = true;
    }
    this.saving = undefined;
  }
}
