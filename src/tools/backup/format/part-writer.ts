import { promisify } from 'node:util';
import { constants, deflate } from 'node:zlib';
import type { SnapshotMoment } from '../../../client/admin-types.js';
import { momentText } from '../../../lib/time/moment.js';
import type { BackupTarget } from '../take/backup-target.js';
import { type BackupPart, type Manifest, partFile } from './manifest.js';
import { CHUNK_HEADER_BYTES, encodeRecord, type RecordKind } from './records.js';

const compress = promisify(deflate);

/** The size limit of a chunk before compression. */
const CHUNK_BYTES_MAX = 1024 * 1024;
/** Records that are compressed while the next one fills. */
const COMPRESSED_AT_ONCE_MAX = 2;

/** Encoded histories or packed rows. Both can be concatenated. */
export interface PartContent {
  readonly bytes: Uint8Array;
  /** The range of customer hashes in `bytes`, including both ends. */
  readonly firstHash: number;
  readonly lastHash: number;
  readonly events: number;
  readonly values: number;
  readonly removals: number;
}

type PartTarget = Pick<BackupTarget, 'begin' | 'write' | 'keep'>;

/** Writes the records of one part: customers first, then views and consumers. */
export class PartWriter {
  readonly counts = { events: 0, values: 0, removals: 0 };
  readonly #target: PartTarget;
  readonly #moment: SnapshotMoment;
  readonly #underWay: Promise<Buffer>[] = [];
  #waiting: PartContent[] = [];
  #waitingBytes = 0;
  #sizeBytes = 0;
  #keepersOffset: number | undefined;

  private constructor(target: PartTarget, moment: SnapshotMoment) {
    this.#target = target;
    this.#moment = moment;
  }

  static async begin(
    target: PartTarget,
    { format, id }: Pick<Manifest, 'format' | 'id'>,
    moment: SnapshotMoment,
  ): Promise<PartWriter> {
    const { start, end, index } = moment;
    const writer = new PartWriter(target, moment);
    await target.begin(start);
    await writer.#write(jsonRecord('begin', { format, backup: id, start, end, index }));
    return writer;
  }

  async add(content: PartContent): Promise<void> {
    this.counts.events += content.events;
    this.counts.values += content.values;
    this.counts.removals += content.removals;
    if (content.bytes.length === 0) return;
    this.#waiting.push(content);
    this.#waitingBytes += content.bytes.length;
    if (this.#waitingBytes >= CHUNK_BYTES_MAX) await this.#packWaiting();
  }

  async addCheckpoints(payload: Uint8Array): Promise<void> {
    await this.endCustomers();
    await this.#enqueue(checkpointsRecord(payload));
  }

  /** Returns the offset at which the records of views and consumers begin. */
  async endCustomers(): Promise<number> {
    if (this.#keepersOffset !== undefined) return this.#keepersOffset;
    await this.#packWaiting();
    await this.#drain(0);
    this.#keepersOffset = this.#sizeBytes;
    return this.#keepersOffset;
  }

  /** Completes the file, and returns the part's entry for the manifest, with the fields that both formats share. */
  async finish(partition: number, since: Pick<BackupPart, 'index'> | undefined): Promise<BackupPart> {
    await this.endCustomers();
    await this.#drain(0);
    await this.#write(jsonRecord('end', this.counts));
    await this.#target.keep();
    const { start, end, index, mark, takenAtMs } = this.#moment;
    return {
      partition,
      start,
      end,
      index,
      mark,
      takenAt: momentText(takenAtMs),
      file: partFile(start),
      sizeBytes: this.#sizeBytes,
      ...this.counts,
      ...(since !== undefined && { sinceIndex: since.index }),
    };
  }

  async #packWaiting(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const record = chunkRecord(this.#waiting);
    [this.#waiting, this.#waitingBytes] = [[], 0];
    await this.#enqueue(record);
  }

  async #enqueue(record: Promise<Buffer>): Promise<void> {
    // The record is awaited later. Until then, a rejection must not count as unhandled.
    record.catch(() => undefined);
    this.#underWay.push(record);
    await this.#drain(COMPRESSED_AT_ONCE_MAX);
  }

  async #drain(remaining: number): Promise<void> {
    while (this.#underWay.length > remaining) await this.#write(await this.#underWay.shift()!);
  }

  async #write(record: Buffer): Promise<void> {
    await this.#target.write(record);
    this.#sizeBytes += record.length;
  }
}

function jsonRecord(kind: RecordKind, value: object): Buffer {
  return encodeRecord(kind, Buffer.from(JSON.stringify(value)));
}

async function chunkRecord(contents: readonly PartContent[]): Promise<Buffer> {
  const hashes = Buffer.alloc(CHUNK_HEADER_BYTES);
  hashes.writeUInt32BE(contents[0]!.firstHash, 0);
  hashes.writeUInt32BE(contents.at(-1)!.lastHash, 4);
  const packed = await compressed(Buffer.concat(contents.map(({ bytes }) => bytes)));
  return encodeRecord('chunk', Buffer.concat([hashes, packed]));
}

async function checkpointsRecord(payload: Uint8Array): Promise<Buffer> {
  return encodeRecord('keepers', await compressed(payload));
}

function compressed(bytes: Uint8Array): Promise<Buffer> {
  return compress(bytes, { level: constants.Z_BEST_SPEED });
}
