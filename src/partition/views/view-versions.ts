/**
 * Replaces a built-in view without making a caller wait. The model has both versions, and the new one has a `fromLevel`.
 * From that level on it is built beside the old one, which answers until the new one is complete in the whole cluster.
 *
 * Both versions are right as long as they are stored, so nodes need not agree on the moment, and nothing is recorded.
 */
import { RingfoldError } from '../../core/errors.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { viewsOf } from '../../core/model/rollout.js';
import type { Index, Projection } from '../../core/model/view-types.js';

type View = Index | Projection;

/** Which versions of its model's views a node keeps. */
export class ViewVersions {
  /** The new version of each view that is being replaced. */
  readonly #successors = new Map<View, View>();
  readonly #retired = new Set<View>();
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
    return this.#featureLevel() + this.#retired.size;
  }

  /** The old versions that are not retired yet, each with its successor. */
  get outgoing(): [view: View, successor: View][] {
    return [...this.#successors].filter(([view]) => !this.#retired.has(view));
  }

  hasLevel({ fromLevel = 0 }: View): boolean {
    return this.#featureLevel() >= fromLevel;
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
export function replaced({ kind, name }: View): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `${kind} '${name}' has just been replaced by a new version; try again`,
    {
      details: { isReplaced: true },
    },
  );
}
