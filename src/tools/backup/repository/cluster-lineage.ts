import { list } from '../files/files.js';
import {
  clusterOfRemovalLog,
  type RemovalLogHeader,
  readRemovalLogHeader,
} from '../removals/removal-log-file.js';
import { faultOf } from './check-chain.js';
import { momentOf, type Repository } from './repository.js';
import { clusterOfSuccession, readSuccession, type Succession } from './succession-file.js';

type Cluster = Pick<RemovalLogHeader, 'origins' | 'backedUpAtMs'>;

/** Which clusters of a repository were restored from which, and which have replaced which. See ADR 50. */
export class Lineage {
  readonly #clusters = new Map<string, Cluster>();
  /** By the id of the replaced cluster. */
  readonly #successions = new Map<string, Succession>();

  private constructor() {}

  /** @param onWarning receives a sentence for each damaged file, which then counts as missing */
  static async read(
    { location, backups }: Pick<Repository, 'location' | 'backups'>,
    onWarning: (message: string) => unknown = () => {},
  ): Promise<Lineage> {
    const lineage = new Lineage();
    for (const { name } of await list(location))
      await lineage.#readFile(location, name).catch((thrown) => onWarning(`${faultOf(thrown)}.`));
    for (const backup of backups) {
      const { clusterId, origins = [] } = backup.manifest;
      lineage.#add(clusterId, { origins: [...origins], backedUpAtMs: momentOf(backup) });
    }
    return lineage;
  }

  get clusterIds(): string[] {
    return [...this.#clusters.keys()].sort();
  }

  /** Returns the moment of a cluster's newest backup, even if that was deleted; 0 if it has made none. */
  backedUpAtMs(clusterId: string): number {
    return this.#clusters.get(clusterId)?.backedUpAtMs ?? 0;
  }

  /** Returns the cluster's declared successor, that one's successor, and so on. They may change its backups. */
  declaredSuccessorsOf(clusterId: string): string[] {
    return reachableFrom(clusterId, (id) => this.#declared(id));
  }

  /**
   * Returns a cluster's declared successors, and the clusters restored from it if it has made no backup since. A
   * restore applies their removals too.
   */
  successorsOf(clusterId: string): string[] {
    return reachableFrom(clusterId, (id) => [...this.#declared(id), ...this.#inferred(id)]).sort();
  }

  /** Whether a cluster may rewrite and delete the backups that `makerId` has made. */
  owns(clusterId: string, makerId: string): boolean {
    return clusterId === makerId || this.declaredSuccessorsOf(makerId).includes(clusterId);
  }

  /** Returns the clusters that were restored from this one, directly or through others. */
  copiesOf(clusterId: string): string[] {
    return this.clusterIds.filter((id) => this.#originsOf(id).some((one) => one.clusterId === clusterId));
  }

  /** Whether one cluster was restored from the other, or both from a third. */
  areRelated(oneId: string, otherId: string): boolean {
    const lineOf = (id: string) => [id, ...this.#originsOf(id).map(({ clusterId }) => clusterId)];
    return lineOf(oneId).some((id) => lineOf(otherId).includes(id));
  }

  /** Returns when the first copy of a cluster was restored; Infinity if it has none. */
  firstCopiedAtMs(clusterId: string): number {
    const links = this.clusterIds.flatMap((id) => this.#originsOf(id));
    return Math.min(...links.filter((link) => link.clusterId === clusterId).map((link) => link.restoredAtMs));
  }

  #declared(clusterId: string): string[] {
    const succession = this.#successions.get(clusterId);
    if (succession === undefined || this.backedUpAtMs(clusterId) > succession.backedUpAtMs) return [];
    return [succession.successorId];
  }

  #inferred(clusterId: string): string[] {
    return this.copiesOf(clusterId).filter((id) => {
      const links = this.#originsOf(id);
      const at = links.findIndex((link) => link.clusterId === clusterId);
      return links.slice(0, at + 1).every((link) => this.backedUpAtMs(link.clusterId) <= link.restoredAtMs);
    });
  }

  #originsOf(clusterId: string): Cluster['origins'] {
    return this.#clusters.get(clusterId)?.origins ?? [];
  }

  async #readFile(location: string, name: string): Promise<void> {
    const clusterId = clusterOfRemovalLog(name);
    if (clusterId !== undefined) this.#add(clusterId, await readRemovalLogHeader(location, clusterId));
    const replacedId = clusterOfSuccession(name);
    if (replacedId === undefined) return;
    const succession = await readSuccession(location, replacedId);
    if (succession === undefined) return;
    this.#successions.set(replacedId, succession);
    for (const id of [replacedId, succession.successorId]) this.#add(id, { origins: [], backedUpAtMs: 0 });
  }

  #add(clusterId: string, { origins, backedUpAtMs }: Cluster): void {
    this.#clusters.set(clusterId, {
      origins: origins.length > 0 ? origins : this.#originsOf(clusterId),
      backedUpAtMs: Math.max(backedUpAtMs, this.backedUpAtMs(clusterId)),
    });
  }
}

function reachableFrom(startId: string, nextOf: (id: string) => readonly string[]): string[] {
  const found = new Set([startId]);
  for (const id of found) for (const nextId of nextOf(id)) found.add(nextId);
  return [...found].slice(1);
}
