/**
 * The first step of a rollout: a node folds with the new model, and stores only what the previous one can read.
 * docs/reference/rollouts.md lists the effects. Without this step, one restarted node would store events, truncate
 * streams and delete views in ways that the other nodes cannot read. Nor could it read them itself after a rollback.
 *
 * - The cluster keeps no state for a rollout. A replicated switch would save a restart, but needs an identity for code,
 *   an implementation in each engine, and a rule for nodes that are down.
 * - The previous model is loaded as code. So authors write no downcasters, and appends pass exactly the checks and
 *   stages of the other nodes. Code that shapes an event before it is stored must ask `writingModel`.
 * - The previous model counts its own views, even if the new one shares them. Under retention a total cannot be counted
 *   again, so a mistake in the new model must not reach it.
 * - Readers already get the new shapes, so a reader that cannot handle them fails while the step can still be undone.
 * - Stored states belong to the new model. They carry their version, so the old model ignores them and folds again.
 */

import { RingfoldError } from '../errors.js';
import type { Aggregate, FoldedEvent } from './aggregate.js';
import { refusalOfType } from './event-type-selection.js';
import { createModel, type Model } from './model.js';
import { changeText } from './model-change-text.js';
import { isBackward, modelChanges } from './model-changes.js';
import { outlineOf } from './model-outline.js';
import type { Index, Projection } from './view-types.js';

const NAMED_CHANGES_MAX = 5;

type View = Index | Projection;
type EventKind = Pick<FoldedEvent, 'type' | 'version'>;

/** The value of `--previous-model` for nodes that ran without a model file. */
export const BUILT_IN_MODEL = 'built-in';

/** Returns the model of a node in the first step. @throws as `checkPreviousModel` */
export function withPreviousModel(model: Model, previous: Model): Model {
  checkPreviousModel(model, previous);
  const outgoing = viewsOf(previous).filter((view) => sameViewIn(model, view) === undefined);
  const checking = createModel(
    previous.aggregates.map((aggregate) => withExplainedRefusals(aggregate, model.aggregate(aggregate.type))),
    viewsOf(previous),
    previous.intake,
  );
  const byType = new Map(checking.aggregates.map((aggregate) => [aggregate.type, aggregate]));
  return {
    ...model,
    intake: previous.intake,
    indexes: [...model.indexes, ...outgoing.filter((view) => view.kind === 'index')],
    projections: [...model.projections, ...outgoing.filter((view) => view.kind === 'projection')],
    previous: {
      ...checking,
      next: model,
      outgoingViews: new Set(outgoing),
      aggregate: (type) => byType.get(type) ?? refuseNewAggregate(model.aggregate(type)),
    },
  };
}

/** The model that checks events and gives them their stored shape. */
export function writingModel(model: Model): Model {
  return model.previous ?? model;
}

/** The model's own definition of an index or projection with this name and version. */
export function sameViewIn<Kind extends View>(model: Model, { kind, name, version }: Kind): Kind | undefined {
  return viewsOf(model).find(
    (view): view is Kind => view.kind === kind && view.name === name && view.version === version,
  );
}

/** Whether only the previous model has this index or projection. */
export function isOutgoing({ previous }: Model, view: View): boolean {
  return previous?.outgoingViews.has(view) ?? false;
}

/** Whether the model knows the aggregate, the type and the version of a stored event. */
export function canRead(model: Model, aggregateType: string, { type, version }: EventKind): boolean {
  const aggregate = model.aggregates.find((one) => one.type === aggregateType);
  if (aggregate === undefined) return false;
  const newest = aggregate.eventVersions.get(type);
  return newest === undefined ? refusalOfType(aggregate, type) === undefined : version <= newest;
}

/** The model that checks a change to a stored event. The previous one cannot check an event of the second step. */
export function rewritingModel(model: Model, aggregateType: string, event: EventKind): Model {
  const { previous } = model;
  return previous !== undefined && canRead(previous, aggregateType, event) ? previous : model;
}

/** The message for a write that has to wait for the second step. */
export function needsSecondStep(what: string): string {
  return (
    `${what} needs the new model, but this node still writes by --previous-model. ` +
    'Finish the rollout first: restart every node without that option'
  );
}

export function viewsOf({ indexes, projections }: Model): View[] {
  return [...indexes, ...projections];
}

function refuseNewAggregate({ type }: Aggregate): never {
  throw new RingfoldError('UNKNOWN_AGGREGATE', needsSecondStep(`the aggregate '${type}'`), {
    details: { aggregate: type },
  });
}

/**
 * Extends the previous model's refusals to say when the new model would accept the event. A refusal keeps its code and
 * details, so that programs see no difference from a node with the previous model.
 */
function withExplainedRefusals(previous: Aggregate, next: Aggregate): Aggregate {
  if (previous === next) return previous;
  return {
    ...previous,
    check(type, version, data) {
      try {
        return previous.check(type, version, data);
      } catch (thrown) {
        const { code, message, details } = RingfoldError.from(thrown);
        const event = `event '${type}' of '${next.type}'`;
        if (code === 'UNKNOWN_EVENT' && refusalOfType(next, type) === undefined)
          throw new RingfoldError(code, needsSecondStep(event), { details });
        if (code === 'MODEL_OUTDATED' && version! <= (next.eventVersions.get(type) ?? 0))
          throw new RingfoldError(code, needsSecondStep(`version ${version} of ${event}`), { details });
        if (code === 'INVALID_EVENT' && accepts(next, type, version, data))
          throw new RingfoldError(code, `${message}. ${needsSecondStep('This data')}`, { details });
        throw thrown;
      }
    },
  };
}

function accepts(aggregate: Aggregate, type: string, version: number | undefined, data: unknown): boolean {
  try {
    aggregate.check(type, version, data);
    return true;
  } catch {
    return false;
  }
}

/** @throws INVALID_MODEL if the previous model is newer or unrelated: the node would store what it cannot read */
function checkPreviousModel(model: Model, previous: Model): void {
  const causes = modelChanges(outlineOf(previous), outlineOf(model)).filter(isBackward).map(changeText);
  if (causes.length === 0) return;
  const more = causes.length > NAMED_CHANGES_MAX ? `; and ${causes.length - NAMED_CHANGES_MAX} more` : '';
  throw new RingfoldError(
    'INVALID_MODEL',
    `--model is not a later version of --previous-model: ${causes.slice(0, NAMED_CHANGES_MAX).join('; ')}${more}. ` +
      'Give --previous-model the files that the nodes ran so far, and --model all files of the new model',
  );
}
