/** What the builder offers: the values and events of the model, in words. */

import { parsePath } from '../../../src/core/model/path-text.js';
import type { ModelField, ModelNames } from '../../../src/server/http/schemas.js';
import { inWords, leavesOf, pathText, printable, valueAt } from '../../format.js';
import { addedState } from '../person/state-lines.js';
import { type Kind, typedText } from './operands.js';
import { ISO_TIME } from './times.js';

export interface Choice {
  /** In the path of a state, `*` stands for a currency. */
  readonly path: string;
  readonly label: string;
  readonly kind: Kind;
  /** It cannot hold a value of another kind, as a text may hold a date. */
  readonly hasOneMeaning?: boolean;
  /** Values that customers have. */
  readonly examples?: readonly string[];
}

export interface AggregateChoices {
  readonly name: string;
  readonly values: readonly Choice[];
  /** The fields of each event type. */
  readonly events: ReadonlyMap<string, readonly Choice[]>;
  /** It takes events of any name, so `events` has only the names of a sample. */
  readonly isTracked: boolean;
}

export interface Choices {
  readonly aggregates: readonly AggregateChoices[];
  /** Undefined if the model has no consents. */
  readonly purposes?: readonly string[];
  readonly hasTraits: boolean;
  readonly hasNetSales: boolean;
  /** The most common first. Never empty. */
  readonly currencies: readonly string[];
}

type ModelAggregate = ModelNames['aggregates'][number];

export const COMMON_PURPOSES = ['email-marketing', 'sms-marketing'];
export const TRAITS_PATH = 'profile.traits';
export const ACTIVITY = 'activity';
const TRACKED_NAMES_MAX = 200;
const SAMPLED_VALUES_MAX = 100;
const EXAMPLES_MAX = 30;

const CUSTOMER_VALUES: readonly (readonly [path: string, label: string, kind: Kind])[] = [
  ['spend.*.paidMinor', 'Sum of payments before refunds', 'money'],
  ['spend.*.refundedMinor', 'Sum of refunds', 'money'],
  ['spend.*.placedMinor', 'Sum of orders before cancellations', 'money'],
  ['spend.*.cancelledMinor', 'Sum of cancellations', 'money'],
  ['orders.placed', 'Number of orders', 'number'],
  ['orders.cancelled', 'Number of cancelled orders', 'number'],
  ['orders.itemsPlaced', 'Number of items ordered', 'number'],
  ['orders.firstAtMs', 'First order', 'date'],
  ['orders.lastAtMs', 'Last order', 'date'],
  ['registeredAtMs', 'Registration', 'date'],
  ['points', 'Loyalty points', 'number'],
  ['tags', 'Tags', 'list'],
  ['profile.name', 'Name', 'text'],
  ['profile.email', 'Email', 'text'],
  ['profile.phone', 'Phone', 'text'],
  ['profile.address.country', 'Country', 'text'],
  ['profile.address.city', 'City', 'text'],
  ['profile.address.postalCode', 'Postal code', 'text'],
  ['closed.atMs', 'Closing of the account', 'date'],
];
const PATHS_WITH_EXAMPLES = ['tags', 'profile.address.country', 'profile.address.city'];

/** @param states a sample of states of `customer`. It shows the currencies, purposes, tags and traits that are in use. */
export function choicesOf(aggregates: readonly ModelAggregate[], states: readonly unknown[]): Choices {
  const isBuiltInCustomer = ({ name, builtIn }: ModelAggregate) => name === 'customer' && builtIn;
  const keysAt = (name: string) => states.flatMap((state) => Object.keys(valueAt(state, name) ?? {}));
  const hasConsents = aggregates.some(isBuiltInCustomer);
  return {
    aggregates: aggregates.map((aggregate) => ({
      name: aggregate.name,
      values: isBuiltInCustomer(aggregate)
        ? [...customerValues(states), ...addedValues(aggregate, states), ...traitValues(states)]
        : ownValues(aggregate, states),
      events: new Map(
        aggregate.eventTypes.map((type) => [type, eventChoices(aggregate.eventFields[type] ?? [])]),
      ),
      isTracked: aggregate.name === ACTIVITY && aggregate.builtIn,
    })),
    purposes: hasConsents ? byFrequency([...keysAt('consents'), ...COMMON_PURPOSES]) : undefined,
    hasTraits: hasConsents,
    hasNetSales: aggregates.some(hasOrderTotals),
    currencies: byFrequency([...(hasConsents ? keysAt('spend') : []), 'EUR', 'USD', 'GBP']),
  };
}

/** Adds the most common of the names, in alphabetical order. */
export function withTrackedNames(choices: Choices, names: readonly string[]): Choices {
  const sorted = byFrequency(names, TRACKED_NAMES_MAX).sort((one, other) => one.localeCompare(other));
  const aggregates = choices.aggregates.map((one) =>
    one.isTracked
      ? { ...one, events: new Map([...sorted.map((name) => [name, []] as const), ...one.events]) }
      : one,
  );
  return { ...choices, aggregates };
}

/** A tracked name is shown as it is, because `Feature Used` and `feature-used` are two events. */
export function eventLabel(aggregate: AggregateChoices | undefined, type: string): string {
  return aggregate?.isTracked ? printable(type) : inWords(type);
}

/** Returns a listed type that differs from an unlisted one only in case. */
export function typeInOtherCase(aggregate: AggregateChoices | undefined, type: string): string | undefined {
  if (aggregate === undefined || aggregate.events.has(type)) return undefined;
  return [...aggregate.events.keys()].find((known) => known.toLowerCase() === type.toLowerCase());
}

function hasOrderTotals({ name, eventFields }: ModelAggregate): boolean {
  return (
    name === 'customer' &&
    (eventFields['order-placed'] ?? []).some(({ path }) => path === 'total.amountMinor')
  );
}

function customerValues(states: readonly unknown[]): Choice[] {
  return CUSTOMER_VALUES.map(([path, label, kind]) => {
    const sampled = PATHS_WITH_EXAMPLES.includes(path) ? states : [];
    const examples = sampled.flatMap((state) => valueAt(state, ...parsePath(path)) ?? []).map(String);
    return { path, label, kind, hasOneMeaning: kind !== 'date', examples: byFrequency(examples) };
  });
}

/** Returns the most common traits, in the order of their names. A comparison with a list applies to its items. */
function traitValues(states: readonly unknown[]): Choice[] {
  const traits = states.flatMap((state) =>
    Object.entries<unknown>(Object(valueAt(state, 'profile', 'traits'))),
  );
  return [...Map.groupBy(traits, ([name]) => name)]
    .sort(([, one], [, other]) => other.length - one.length)
    .slice(0, SAMPLED_VALUES_MAX)
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([name, entries]) => {
      const items = entries.flatMap(([, value]) => value);
      const kind = kindOfAll(items);
      const examples = byFrequency(items.flatMap((item) => typedText(item, { kind, currency: '' }) ?? []));
      // `pathText` would write a name of digits as an index, which a condition refuses.
      const path = name.includes('"') ? `${TRAITS_PATH}${pathText([name])}` : `${TRAITS_PATH}.${name}`;
      return { path, label: traitLabel(name), kind, examples };
    });
}

function kindOfAll(items: readonly unknown[]): Kind {
  const [type, other] = new Set(items.map((item) => typeof item));
  if (type === undefined || other !== undefined) return 'any';
  if (items.every((item) => ISO_TIME.test(String(item)))) return 'time';
  return type === 'number' || type === 'boolean' ? type : 'text';
}

function traitLabel(name: string): string {
  return `Trait “${printable(name)}”`;
}

function addedValues(aggregate: ModelAggregate, states: readonly unknown[]): Choice[] {
  const { addedFields = [] } = aggregate;
  const stateFields = aggregate.stateFields.filter(({ path }) => addedFields.includes(parsePath(path)[0]!));
  return ownValues(
    { ...aggregate, stateFields },
    states.map((state) => addedState(state, addedFields)),
  );
}

/** A state has no schema, and the initial state may lack fields. So the sample adds to them. */
function ownValues({ name, stateFields }: ModelAggregate, states: readonly unknown[]): Choice[] {
  const fields = new Map(stateFields.map((field) => [field.path, choiceOf(field)]));
  for (const state of name === 'customer' ? states : [])
    for (const { path, value } of leavesOf({ path: [], value: state })) {
      const text = pathText(path);
      const kind = typeof value === 'string' ? 'text' : typeof value;
      const isNew = (fields.get(text)?.kind ?? 'any') === 'any' && !/\[\d+\]/.test(text);
      if (
        isNew &&
        fields.size < SAMPLED_VALUES_MAX &&
        (kind === 'text' || kind === 'number' || kind === 'boolean')
      )
        fields.set(text, choiceOf({ path: text, kind }));
    }
  return [...fields.values()];
}

/** An amount is money if the event has a currency beside it. */
function eventChoices(fields: readonly ModelField[]): Choice[] {
  return fields.map((field) => {
    const [, owner] = /^(.+)\.amountMinor$/.exec(field.path) ?? [];
    const isMoney = owner !== undefined && fields.some(({ path }) => path === `${owner}.currency`);
    return isMoney ? { path: field.path, kind: 'money', label: labelOf(owner) } : choiceOf(field);
  });
}

function choiceOf({ path, kind }: ModelField): Choice {
  const isNumeric = kind === 'number' || kind === 'any';
  if (isNumeric && /(^a|\.a|A)tMs$/.test(path))
    return { path, kind: 'date', label: labelOf(path.slice(0, -2)) };
  return { path, kind, label: labelOf(path) };
}

function labelOf(path: string): string {
  return inWords(path.replaceAll('.', ': '));
}

/** A path that the model does not list stands for itself. */
export function choiceAt(choices: readonly Choice[] | undefined, path: string): Choice {
  const label = path.startsWith(`${TRAITS_PATH}.`) ? traitLabel(path.slice(TRAITS_PATH.length + 1)) : path;
  return choices?.find((choice) => choice.path === path) ?? { path, label, kind: 'any' };
}

export function choicesFor({ aggregates }: Choices, aggregate: string): AggregateChoices | undefined {
  return aggregates.find(({ name }) => name === aggregate);
}

function byFrequency(texts: readonly string[], countMax = EXAMPLES_MAX): string[] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts.keys()].sort((one, other) => counts.get(other)! - counts.get(one)!).slice(0, countMax);
}
