/**
 * Replaces a built-in view without making a caller wait. The model has both versions, and the new one has a `fromLevel`.
 * From that level on it is built beside the old one, which answers until the new one is complete in the whole cluster.
 *
 * Both versions are right as long as they are stored, so nodes need not agree on the moment, and nothing is recorded.
 *
 * An author's earlier version keeps its rows until then too, because the new one may stop in another partition.
 */
import { RingfoldError } from '../../core/errors.js';
import { checkFeatureLevel } from '../../core/feature-levels.js';
import { BUILT_IN_STATE_VERSIONS_FROM, isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { viewsOf } from '../../core/model/rollout.js';
import type { Index, Projection } from '../../core/model/view-types.js';
import type { ViewName } from '../../core/view-builds.js';
import { WakeUp } from '../../lib/async/wake-up.js';

type View = Index | Projection;

/**
 * The old versions that the previous release still defines beside their successors. Its nodes expect them in each report
 * of builds, and ask for them for a moment after a start. Replace this list after each release.
 */
export const FORMER_VERSIONS: readonly ViewName[] = Object.entries({
  email: 2,
  order: 2,
  payment: 1,
  $numbers: 1,
}).map(([name, version]) => ({ kind: 'index', name, version: BUILT_IN_STATE_VERSIONS_FROM + version }));

/** Which versions of its model's views a node keeps. */
export class ViewVersions {
  /** The new version of each view that is being replaced. */
  readonly #successors = new Map<View, View>();
  readonly #retired = new Set<View>();
  /** Views of the author that have an earlier version in some partition here. True: complete in the whole cluster. */
  readonly #replacing = new Map<View, boolean>();
  #completeCount = 0;
  /** Rung when `awaited` gains a view. */
  readonly wakeUp = new WakeUp();
  readonly #featureLevel: () => number;

  constructor(model: Model, featureLevel: () => number) {
    this.#featureLevel = featureLevel;
    const views = viewsOf(model).filter(({ version }) => isBuiltInViewVersion(version));
    for (const successor of views.filter(({ fromLevel }) => fromLevel !== undefined))
      for (const view of views)
        if (view.kind === successor.kind && view.name === successor.name && view.version < successor.version)
          this.#successors.set(view, successor);
  }

  /** Grows whenever the kept views change. */
  get revision(): number {
    return this.#featureLevel() + this.#retired.size + this.#completeCount;
  }

  /** The old versions that are not retired yet, each with its successor. */
  get outgoing(): [view: View, successor: View][] {
    return [...this.#successors].filter(([view]) => !this.#retired.has(view));
  }

  /** The views that must be complete in the whole cluster before their earlier versions go. */
  get awaited(): View[] {
    const own = [...this.#replacing].flatMap(([view, isComplete]) => (isComplete ? [] : view));
    return [...this.outgoing.map(([, successor]) => successor), ...own];
  }

  /** Whether the stored rows of the view's earlier versions may go. If not, the view is awaited from now on. */
  mayReplace(view: View): boolean {
    if (isBuiltInViewVersion(view.version)) return true;
    if (!this.#replacing.has(view)) {
      this.#replacing.set(view, false);
      this.wakeUp.ring();
    }
    return this.#replacing.get(view)!;
  }

  /** @param view one of `awaited` */
  recordComplete(view: View): void {
    for (const [earlier, successor] of this.outgoing) if (successor === view) this.retire(earlier);
    if (!this.#replacing.has(view)) return;
    this.#replacing.set(view, true);
    this.#completeCount++;
  }

  hasLevel({ fromLevel = 0 }: View): boolean {
    return this.#featureLevel() >= fromLevel;
  }

  /** @throws INVALID_ARGUMENT unless `hasLevel` */
  checkLevel({ kind, name, fromLevel = 0 }: View): void {
    checkFeatureLevel(this.#featureLevel(), fromLevel, `build ${kind} '${name}'`);
  }

  isRetired(view: View): boolean {
    return this.#retired.has(view);
  }

  isKept(view: View): boolean {
    return this.hasLevel(view) && !this.isRetired(view);
  }

  /** Whether an earlier version answers in this one's place. */
  isInWaiting(view: View): boolean {
    return view.fromLevel !== undefined && this.outgoing.some(([, successor]) => successor === view);
  }

  /**
   * Gives an old version up. Call it when its successor is complete, or when a partition lacks it, so that it can answer
   * no query anyway. Returns false, and does nothing, unless the view has a successor at this level.
   */
  retire(view: View): boolean {
    const successor = this.#successors.get(view);
    if (successor === undefined || !this.hasLevel(successor)) return false;
    this.#retired.add(view);
    return true;
  }
}

/** Tells the asking node to turn to the view's new version. */
export function replaced({ kind, name }: ViewName): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `${kind} '${name}' has just been replaced by a new version; try again`,
    {
      details: { isReplaced: true },
    },
  );
}
