import type { ModelStatus } from '../core/cluster-admin.js';
import type { Model } from '../core/model/model.js';
import { changeText, replacementLosses } from '../core/model/model-change-text.js';
import { modelChanges } from '../core/model/model-changes.js';
import { modelFingerprint } from '../core/model/model-fingerprint.js';
import { outlineOf } from '../core/model/model-outline.js';
import { lossesText } from '../core/model/model-summary.js';
import { isOutgoing } from '../core/model/rollout.js';
import { modelCodeFingerprint } from '../core/model/state-code.js';
import type { FailedFolds } from './folds/failed-folds.js';
import type { LoopingFunctions } from './folds/looping-functions.js';
import type { NodeFeatures } from './node-features.js';
import type { ModelFailures } from './routing/model-failures.js';

type Folds = {
  readonly failed: FailedFolds;
  readonly looping: LoopingFunctions;
};

/** What a node reports about its model, for `ringfold status` and the metrics. */
export class ModelReport {
  /** Warnings about the model, which the node logs when it starts. */
  readonly warnings: readonly string[];
  readonly #constants: Pick<
    ModelStatus,
    'fingerprint' | 'codeFingerprint' | 'hasPrevious' | 'losses' | 'uniqueIndexes'
  >;
  readonly #failures: ModelFailures;
  readonly #features: NodeFeatures;
  readonly #folds: Folds;

  constructor(
    model: Model,
    builtInModel: Model,
    failures: ModelFailures,
    features: NodeFeatures,
    folds: Folds,
  ) {
    const indexes = model.indexes.filter((index) => !isOutgoing(model, index));
    const changes = modelChanges(outlineOf(builtInModel), outlineOf({ ...model, indexes }));
    this.#constants = {
      fingerprint: modelFingerprint(model),
      codeFingerprint: modelCodeFingerprint(model.aggregates),
      hasPrevious: model.previous !== undefined,
      losses: replacementLosses(changes, 'customer'),
      uniqueIndexes: indexes.filter(({ isUnique }) => isUnique).map(({ name }) => name),
    };
    const { losses } = this.#constants;
    this.warnings = [
      ...(losses.length > 0 ? [`the model ${lossesText(losses)}`] : []),
      ...secondStepWarnings(model),
    ];
    this.#failures = failures;
    this.#features = features;
    this.#folds = folds;
  }

  /** Brings `status` up to date. */
  refresh(): Promise<void> {
    return this.#folds.failed.refresh();
  }

  get status(): ModelStatus {
    return {
      ...this.#constants,
      unreadable: this.#failures.unreadable,
      ...this.#features.modelStatus,
      failedFolds: this.#folds.failed.status,
      loopingFunctions: this.#folds.looping.status,
    };
  }

  get outdatedLookups(): ModelFailures['counts'] {
    return this.#failures.counts;
  }
}

/**
 * Warns of events whose default version changes in step two of a rollout. Step one accepts every append of a running
 * program, so nothing else would show that step two may refuse them.
 */
function secondStepWarnings({ previous }: Model): string[] {
  if (previous === undefined) return [];
  return modelChanges(outlineOf(previous), outlineOf(previous.next))
    .filter(({ kind }) => kind === 'default-version-changed')
    .map(
      (change) =>
        `in step two, ${changeText(change)}. Set its defaultVersion, or let all programs send a version`,
    );
}
