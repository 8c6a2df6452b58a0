import type { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isOutgoing, sameViewIn } from '../../core/model/rollout.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import type { DeriveContext, Derived, ViewEnvironment } from './derive-step.js';

/** A definition, with the model that gives it events and states. */
export interface ViewSource {
  readonly definition: Derived;
  readonly context: DeriveContext;
}

/**
 * Decides which model counts each view. In the first step of a rollout, the previous model counts all views that it
 * has, so a mistake in the new model cannot reach their rows. That ends when it meets an event of the second step.
 */
export class ViewSources {
  readonly #current: DeriveContext;
  readonly #previous: DeriveContext | undefined;
  /** For each model, the aggregates with an event that it does not know. */
  readonly #outdated = {
    current: new Map<string, RingfoldError>(),
    previous: new Map<string, RingfoldError>(),
  };

  constructor(scope: PartitionScope, lookups: Lookups, environment: ViewEnvironment) {
    const { model } = environment;
    this.#current = { scope, environment, model, lookupsOf: () => lookups };
    if (model.previous === undefined) return;
    const previousLookups = lookups.forPreviousModel();
    const lookupsOf = ({ type, fold }: Aggregate) =>
      fold === model.aggregate(type).fold ? lookups : previousLookups;
    this.#previous = { scope, environment, model: model.previous, lookupsOf };
  }

  of(view: Derived): ViewSource {
    const context = this.#previous;
    if (context !== undefined && !this.#outdated.previous.has(view.aggregateType)) {
      const definition = sameViewIn(context.model, view);
      if (definition?.aggregateType === view.aggregateType) return { definition, context };
    }
    return { definition: view, context: this.#current };
  }

  /** The reason why no model can count the view, if there is one. */
  failureOf(view: Derived): RingfoldError | undefined {
    return this.#outdated[isOutgoing(this.#current.model, view) ? 'previous' : 'current'].get(
      view.aggregateType,
    );
  }

  /** Records that a model has met an event that it does not know. */
  recordOutdated(context: DeriveContext, aggregateType: string, error: RingfoldError): void {
    this.#outdated[context === this.#previous ? 'previous' : 'current'].set(aggregateType, error);
  }
}
