import { WakeUp } from '../../../lib/async/wake-up.js';
import type { Job } from '../../../partition/jobs.js';
import type { LocalPartitions } from '../../../partition/local-partitions.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import { PartitionSegments, type SegmentEnvironment } from './partition-segments.js';
import { hasCheckpoint } from './segments-checkpoint.js';

/** Keeps the lists of members up with the persons of each partition. In a cluster without segments it only waits. */
export class SegmentsJob implements Job {
  readonly name = 'segments';
  readonly on = 'leader';
  readonly retryMs = 200;
  private readonly running: Map<number, PartitionSegments>;
  private readonly environment: SegmentEnvironment;
  private readonly partitions: LocalPartitions;

  /** @param running gets the present run of each partition */
  constructor(
    environment: SegmentEnvironment,
    partitions: LocalPartitions,
    running: Map<number, PartitionSegments>,
  ) {
    this.running = running;
    this.environment = environment;
    this.partitions = partitions;
  }

  async run(scope: PartitionScope): Promise<void> {
    for (;;) {
      if (!hasCheckpoint(scope)) await this.untilDefined(scope);
      await scope.readIndex();
      const run = new PartitionSegments(
        this.environment,
        scope,
        this.partitions.partition(scope.partition).views,
      );
      this.running.set(scope.partition, run);
      try {
        await run.run();
      } finally {
        if (this.running.get(scope.partition) === run) this.running.delete(scope.partition);
      }
    }
  }

  private async untilDefined(scope: PartitionScope): Promise<void> {
    const { definitions } = this.environment;
    const changed = new WakeUp();
    const stopFollowing = definitions.follow(() => changed.ring());
    try {
      while (definitions.latest.segments.length === 0) await scope.sleep(Number.POSITIVE_INFINITY, changed);
    } finally {
      stopFollowing();
    }
  }
}
