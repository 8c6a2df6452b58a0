import type { Aggregate } from './aggregate.js';
import {
  authorStateVersion,
  BUILT_IN_STATE_VERSIONS_FROM,
  hasAuthorCode,
  isReplacement,
} from './built-in-versions.js';
import { fingerprintOf } from './fingerprint.js';
import { masksOf } from './mask.js';
import type { Model } from './model.js';
import { listedEvents } from './model-summary.js';
import { readNames } from './reads.js';

/**
 * Hashes the versions, masks, rules, views and stages of the model files. It leaves out built-in parts, so that an
 * upgrade of Ringfold does not change it. For folds and schemas, only the versions are hashed.
 */
export function modelFingerprint({ aggregates, indexes, projections, intake }: Model): string {
  const views = [...indexes, ...projections].filter(({ version }) => version < BUILT_IN_STATE_VERSIONS_FROM);
  return fingerprintOf(
    aggregates.filter(hasAuthorCode).map(aggregateFingerprint).sort(),
    views.map(({ name, version }) => [name, version]).sort(),
    intake.map(({ name, fingerprint }) => [name, fingerprint]),
  );
}

function aggregateFingerprint(aggregate: Aggregate): string {
  const { type, merge, retain, masks, rules = [], defaultVersions, extension } = aggregate;
  const events = listedEvents(aggregate).map(({ type, version }) => [
    type,
    version,
    defaultVersions?.get(type),
    masks?.events.get(type),
  ]);
  // Nodes of two releases compare the hash, and it has always had the default mask for a replacement only.
  const hashed = isReplacement(aggregate) ? masksOf(aggregate) : masks;
  const stateMask: unknown = extension === undefined ? hashed?.state : Object(extension).mask;
  return fingerprintOf(
    type,
    authorStateVersion(aggregate),
    merge,
    retain,
    stateMask,
    events.sort(),
    [...rules].sort(),
    ...readNames(aggregate),
  );
}
