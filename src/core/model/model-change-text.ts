import { BUILT_IN_STATE_VERSIONS_FROM } from './built-in-versions.js';
import { UNLISTED } from './known-events.js';
import type { LostMasks } from './lost-masks.js';
import type { ModelChange } from './model-changes.js';

/** Describes a change in a clause, like `event 'added' of 'wishlist' goes from version 1 to 2`. */
export function changeText(change: ModelChange): string {
  const aggregate = `'${change.aggregate}'`;
  const subject = subjectOf(change);
  switch (change.kind) {
    case 'aggregate-added':
    case 'event-added':
    case 'stage-added':
    case 'view-added':
      return `${subject} is new`;
    case 'aggregate-removed':
    case 'event-removed':
    case 'stage-removed':
    case 'view-removed':
      return `${subject} is missing`;
    case 'built-in-replaced':
      return `the built-in ${subject} is replaced`;
    case 'built-in-restored':
      return `the built-in ${subject} is used again`;
    case 'state-version-raised':
      if (change.from === 0) return `the extension of '${change.aggregate}' is new`;
      return `${subject} goes from stateVersion ${change.from} to ${change.to}${change.isRetained ? ' and uses retention' : ''}`;
    case 'state-version-lowered':
      if (change.to === 0) return `the extension of '${change.aggregate}' is missing`;
      return `${subject} goes back from stateVersion ${change.from} to ${change.to}`;
    case 'upgrade-state-missing':
      return `${subject} may have truncated streams, but has no upgradeState`;
    case 'retention-shortened':
      return `${subject} may keep fewer events (${Object.entries(change.retain).flat().join(': ')})`;
    case 'merge-changed':
      return `${subject} is ${change.merge ? 'now' : 'no longer'} merged for a person`;
    case 'masks-removed':
      return `${aggregate} no longer masks ${masksText(change)}`;
    case 'event-version-raised':
    case 'event-version-lowered':
      return `${subject} goes from version ${change.from} to ${change.to}`;
    case 'default-version-changed':
      return `${subject} without a version means version ${change.to}, not ${change.from}`;
    case 'schema-changed':
      return `${subject} has another schema in the same version`;
    case 'rule-added':
      return `${subject} has a new rule`;
    case 'rule-changed':
      return `${subject} has a changed rule`;
    case 'rule-removed':
      return `${subject} loses its rule`;
    case 'stage-changed':
      return `${subject} has another definition or position`;
    case 'unique-added':
      return `${subject} becomes unique`;
    case 'view-changed':
      return `${subject} has changed, but still has version ${change.version}`;
    case 'view-rebuilt':
      if (Math.max(change.from, change.version) >= BUILT_IN_STATE_VERSIONS_FROM)
        return `the built-in ${subject} changes`;
      return `${subject} goes ${change.version < change.from ? 'back ' : ''}from version ${change.from} to ${change.version}`;
  }
}

export function eventText(aggregate: string, event: string): string {
  return `event '${event}'${event === UNLISTED ? ' (any unlisted type)' : ''} of '${aggregate}'`;
}

/** Lists in short phrases what a model loses if it replaces this built-in aggregate. Empty if it does not replace it. */
export function replacementLosses(changes: readonly ModelChange[], aggregate: string): string[] {
  const own = changes.filter((change) => change.aggregate === aggregate);
  if (!own.some(({ kind }) => kind === 'built-in-replaced')) return [];
  const indexes = own.flatMap((change) => (change.kind === 'view-removed' ? [change.name] : []));
  return [
    ...(own.some(({ kind }) => kind === 'masks-removed') ? ['the built-in masks'] : []),
    ...(indexes.length > 0 ? [`the built-in indexes (${indexes.join(', ')})`] : []),
    ...(aggregate === 'customer' ? ['reports', 'consent conditions', "the console's forms"] : []),
  ];
}

function subjectOf(change: ModelChange): string {
  if ('event' in change) return eventText(change.aggregate, change.event);
  if ('view' in change) return `${change.view} '${change.name}'`;
  return 'name' in change ? `stage '${change.name}'` : `aggregate '${change.aggregate}'`;
}

function masksText({ state, events, metadata }: LostMasks): string {
  const places = [
    { place: 'the state', paths: state },
    ...events.map(({ event, paths }) => ({ place: `event '${event}'`, paths })),
    { place: 'the metadata', paths: metadata },
  ];
  return places
    .filter(({ paths }) => paths.length > 0)
    .map(({ place, paths }) => (paths.includes('*') ? place : `${paths.join(', ')} in ${place}`))
    .join('; ');
}
