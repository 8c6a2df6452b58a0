import { nodeBuildsCoding } from '../../codec/wire/view-builds.js';
import type { CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { viewsOf } from '../../core/model/rollout.js';
import {
  type ClusterBuilds,
  clusterBuildsOf,
  isBuiltEverywhere,
  keyOfView,
  type NodeBuild,
  type NodeBuilds,
  progressText,
  type ViewName,
} from '../../core/view-builds.js';
import { onAbort } from '../../lib/async/on-abort.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { byName } from '../../lib/collections/by-name.js';
import type { JobRunner } from '../../partition/jobs.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Derived } from '../../partition/views/derive-step.js';
import { beingBuilt, type PartitionBuild } from '../../partition/views/view-progress.js';
import { FORMER_VERSIONS, type ViewVersions } from '../../partition/views/view-versions.js';
import { type Clock, sleep, within } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';

export interface BuildSurveyOptions {
  model: Model;
  builtInModel: Model;
  viewVersions: ViewVersions;
  clock: Clock;
  engine: Pick<Engine, 'nodeId' | 'ownership' | 'peers'>;
  partitions: Pick<LocalPartitions, 'owned'>;
  jobs: Pick<JobRunner, 'stalled'>;
}

const METHOD = 'ViewBuilds';
/** A node that has not answered by then is left out. */
const ANSWER_MS_MAX = 2000;
/** Refusals share a survey for this long, because thousands of calls may be refused in a second. */
const SHARED_MS = 1000;
/** A refusal waits this long for the cluster's progress, and then goes without it. */
const REFUSAL_WAIT_MS_MAX = 250;
/** A node counts this many appends well within the time for which a query waits. */
const APPENDS_BEHIND_MAX = 10_000;
/** A query waits about this long. A slow view is so far behind with far fewer appends. */
const BEHIND_MS_MAX = 2000;

/** A view in one partition, with the width of the partition's range. */
type Part = PartitionBuild & { readonly hashes: number; readonly isStalled: boolean };

/** Asks the partitions' leaders how far their views are, and answers that question. It never starts a build. */
export class BuildSurvey {
  readonly #options: BuildSurveyOptions;
  /** By name, because a model may replace such an index with its own. */
  readonly #neededNames: ReadonlySet<string>;
  #shared: { atMs: number; builds: Promise<ClusterBuilds> } | undefined;

  constructor(options: BuildSurveyOptions) {
    this.#options = options;
    const indexes = [...options.builtInModel.indexes, ...options.model.indexes];
    // An index that is new at this level has no earlier version, so the calls must be able to do without it.
    const needed = indexes.filter(({ isEager, fromLevel }) => isEager && fromLevel === undefined);
    this.#neededNames = new Set(needed.map(({ name }) => name));
    options.engine.peers.handle(METHOD, () => nodeBuildsCoding.encode(this.here()));
  }

  /** This node's report. */
  here(): NodeBuilds {
    const { model, viewVersions, partitions, jobs } = this.#options;
    const views = viewsOf(model).filter((view) => viewVersions.hasLevel(view));
    views.sort(byName);
    const stalled = new Set(jobs.stalled.filter(({ job }) => job === 'views').map((one) => one.partition));
    const led = partitions.owned().flatMap(({ number, range: { start, end }, views: job }) => {
      const more = { hashes: end - start, isStalled: stalled.has(number) };
      const parts = job.builds(views)?.map((build): Part => ({ ...build, ...more }));
      return parts === undefined ? [] : { range: { start, end }, parts };
    });
    const needs = (view: Derived) =>
      view.kind === 'index' && this.#neededNames.has(view.name) && !viewVersions.isInWaiting(view);
    const sums = views.map((view, at) =>
      // A retired view stays listed, or nodes that still need it would take it for missing from this model.
      this.#sum(view, needs(view), viewVersions.isRetired(view) ? [] : led.map(({ parts }) => parts[at]!)),
    );
    return {
      ranges: led.map(({ range }) => range),
      views: [...sums, ...FORMER_VERSIONS.map((view) => this.#sum(view, false, []))],
    };
  }

  /** Never fails. */
  async cluster(): Promise<ClusterBuilds> {
    return clusterBuildsOf(await this.#reports());
  }

  /** Returns the refusal of a query for a view that is being built, with the progress of the whole cluster. */
  async refusal(view: Derived, { deadlineMs }: CallContext): Promise<RingfoldError> {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#shared === undefined || nowMs - this.#shared.atMs >= SHARED_MS)
      this.#shared = { atMs: nowMs, builds: this.cluster() };
    const waitMs = Math.max(0, Math.min(REFUSAL_WAIT_MS_MAX, (deadlineMs - nowMs) / 2));
    const known = await within(clock, waitMs, this.#shared.builds);
    if (!known?.isComplete) return beingBuilt(view);
    const build = known.builds.find((one) => keyOfView(one) === keyOfView(view));
    // A view that is built everywhere can refuse only because it lags.
    return beingBuilt(view, progressText(build ?? { state: 'catching_up', percent: 0 }));
  }

  /** Retires the old versions of each view once it is complete. Resolves when the node stops. */
  async retireReplacedViews(stopping: AbortSignal): Promise<void> {
    const { viewVersions, clock } = this.#options;
    const { wakeUp } = viewVersions;
    onAbort(stopping, () => wakeUp.ring());
    for (;;) {
      if (viewVersions.awaited.length === 0 && !stopping.aborted) await wakeUp.rung();
      wakeUp.reset();
      await sleep(clock, SHARED_MS, stopping);
      if (stopping.aborted) return;
      const begun = viewVersions.awaited.filter((view) => viewVersions.hasLevel(view));
      const reports = begun.length === 0 ? [] : await this.#reports();
      for (const view of begun) if (isBuiltEverywhere(reports, view)) viewVersions.recordComplete(view);
    }
  }

  /** The reports of this node, and of all other leaders that answer. */
  async #reports(): Promise<NodeBuilds[]> {
    const { engine, clock } = this.#options;
    const { ownership, peers } = engine;
    const owners = new Set(ownership.map.inOrder.map((one) => ownership.ownerOf(one)));
    const options = { principal: '', deadlineMs: clock.monotonicMs() + ANSWER_MS_MAX };
    const others = [...owners].filter((nodeId) => nodeId !== undefined && nodeId !== engine.nodeId);
    const answers = await Promise.allSettled(
      others.map(async (nodeId) =>
        nodeBuildsCoding.decode(await peers.call(nodeId!, METHOD, NO_BYTES, options)),
      ),
    );
    return [this.here(), ...answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))];
  }

  #sum({ kind, name, version }: ViewName, isNeeded: boolean, parts: readonly Part[]): NodeBuild {
    const sum = (some: readonly Part[], of: (part: Part) => number) =>
      some.reduce((all, part) => all + of(part), 0);
    const building = parts.filter(({ state }) => state === 'building');
    const hashesLeft = sum(building, ({ share, hashes }) => (1 - share) * hashes);
    const hashesPerMs = sum(building, ({ sharePerMs, hashes }) => sharePerMs * hashes);
    return {
      kind,
      name,
      version,
      isNeeded,
      countedHashes: Math.floor(sum(parts, ({ share, hashes }) => share * hashes)),
      isBuilding: building.length > 0,
      isCatchingUp:
        sum(parts, ({ appendsBehind }) => appendsBehind) > APPENDS_BEHIND_MAX ||
        parts.some(({ behindMs }) => behindMs > BEHIND_MS_MAX),
      hasStopped: parts.some(
        ({ state, isStalled }) => state === 'stopped' || (isStalled && state !== 'unasked'),
      ),
      leftMs:
        hashesPerMs === 0 ? 0 : Math.min(Math.ceil(hashesLeft / hashesPerMs) || 1, Number.MAX_SAFE_INTEGER),
    };
  }
}
