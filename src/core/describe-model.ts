import type { Aggregate } from './model/aggregate.js';
import { hasBuiltInFields } from './model/built-in-versions.js';
import type { Model } from './model/model.js';
import {
  type ModelOutline,
  outlineOf,
  type RunningModel,
  type SchemaOutline,
} from './model/model-outline.js';
import { isOutgoing } from './model/rollout.js';
import { schemaOutline } from './model/schema-outline.js';

/** Describes a node's model for `ringfold rehearse`. */
export function runningModel(model: Model, builtInModel: Model, sinceMs: number): RunningModel {
  const indexes = model.indexes.filter((view) => !isOutgoing(model, view));
  const projections = model.projections.filter((view) => !isOutgoing(model, view));
  return {
    sinceMs,
    current: outlineWithSchemas({ ...model, indexes, projections }, builtInModel),
    previous: model.previous && outlineWithSchemas(model.previous, builtInModel),
  };
}

export function outlineWithSchemas(model: Model, builtInModel: Model): ModelOutline {
  return outlineOf(model, (aggregate, event) => authorSchema(aggregate, event, builtInModel));
}

function authorSchema(aggregate: Aggregate, event: string, builtInModel: Model): SchemaOutline | undefined {
  const builtIn = builtInModel.aggregates.find(({ type }) => type === aggregate.type);
  if (hasBuiltInFields(aggregate) && builtIn?.schemaOf(event) !== undefined) return undefined;
  const schema = aggregate.schemaOf(event);
  return schema === undefined ? { fingerprint: '', transforms: false } : schemaOutline(schema);
}
