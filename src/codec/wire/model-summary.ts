import type { AggregateSummary, ModelSummary } from '../../core/model/model-summary.js';
import type { ringfold } from '../generated/messages.js';

export function modelSummaryToWire(model: ModelSummary): ringfold.v1.IAggregateModel[] {
  return model.map(({ events, indexes, projections, stages, ...others }) => ({
    ...others,
    events: [...events],
    indexes: [...indexes],
    projections: [...projections],
    stages: [...stages],
  }));
}

export function modelSummaryFromWire(aggregates: readonly ringfold.v1.AggregateModel[]): ModelSummary {
  return aggregates.map(({ type, stateVersion, events, indexes, projections, stages }) => ({
    type,
    stateVersion,
    events: events.map(({ type, version }) => ({ type, version })),
    indexes: indexes.map(derivedFromWire),
    projections: projections.map(derivedFromWire),
    stages: stages.map(({ name, fingerprint }) => ({ name, fingerprint })),
  }));
}

function derivedFromWire({ name, version }: ringfold.v1.DerivedModel): AggregateSummary['indexes'][number] {
  return { name, version };
}
