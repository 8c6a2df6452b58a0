import type { Configuration, ReplicaId } from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import { votersOf } from './configuration.js';

interface Version {
  readonly index: number;
  readonly configuration: Configuration;
  readonly voters: readonly ReplicaId[];
}

/**
 * The last configuration in the log is in force, committed or not (§4.1). Earlier ones are kept for as long as a new
 * leader can still truncate its entry.
 */
export class ConfigurationHistory {
  private versions: Version[];

  constructor(index: number, configuration: Configuration) {
    this.versions = [version(index, configuration)];
  }

  get current(): Configuration {
    return this.last.configuration;
  }

  /** The index of the current configuration's entry, or the applied index that the replica opened with. */
  get currentIndex(): number {
    return this.last.index;
  }

  get voters(): readonly ReplicaId[] {
    return this.last.voters;
  }

  isVoter(id: ReplicaId): boolean {
    return this.voters.includes(id);
  }

  isOnlyVoter(id: ReplicaId): boolean {
    return this.voters.length === 1 && this.voters[0] === id;
  }

  /**
   * A voter may campaign, and so may a replica whose removal is not committed yet: if only its log has that change, no
   * other replica can be elected (§4.2.2). Its own vote counts only while it is a voter.
   */
  mayCampaign(id: ReplicaId, commit: number): boolean {
    if (this.isVoter(id)) return true;
    const before = this.versions[this.versions.length - 2];
    return this.currentIndex > commit && before?.voters.includes(id) === true;
  }

  append(index: number, configuration: Configuration): void {
    assert(index > this.currentIndex, 'configurations come in the order of the log');
    this.versions.push(version(index, configuration));
  }

  /** Drops the configurations of the entries from this index on. */
  truncate(fromIndex: number): void {
    while (this.versions.length > 1 && this.currentIndex >= fromIndex) this.versions.pop();
    assert(this.currentIndex < fromIndex, 'the configuration in force stands in the log before its end');
  }

  /** Drops configurations that a committed one has replaced. */
  forgetBefore(commit: number): void {
    while (this.versions.length > 1 && this.versions[1]!.index <= commit) this.versions.shift();
  }

  reset(index: number, configuration: Configuration): void {
    this.versions = [version(index, configuration)];
  }

  private get last(): Version {
    return this.versions[this.versions.length - 1]!;
  }
}

function version(index: number, configuration: Configuration): Version {
  return { index, configuration, voters: votersOf(configuration) };
}
