/**
 * A tracked message can say which destinations may get it, by their names and by consent categories. Its events keep
 * these choices in their metadata, where a forwarder reads them. docs/reference/forward.md has the rules.
 *
 * The choices are stored beside the context and not in it, because a mask, a stage or a size limit often takes the
 * context away. They hold only names and booleans, so a mask need not hide them. An unreadable choice counts as a
 * refusal.
 */
import { TRACKING_SOURCE } from './write-keys.js';

type Fields = Readonly<Record<string, unknown>>;
type Flags = Readonly<Record<string, boolean>>;

export interface DestinationChoices {
  /** By destination. `All` stands for those that are not named, and is true by default. */
  readonly integrations?: Flags;
  readonly consent?: ConsentChoices;
}

interface ConsentChoices {
  /** Segment's form: a category that is missing is refused. */
  readonly categoryPreferences?: Flags;
  /** RudderStack's form: a category that is missing is allowed. */
  readonly deniedConsentIds?: readonly string[];
  /** RudderStack's other list: a category that is missing is refused. */
  readonly allowedConsentIds?: readonly string[];
}

export const NO_CHOICES: DestinationChoices = {};
export const NO_DESTINATION: DestinationChoices = {
  integrations: { All: false },
  consent: { categoryPreferences: {} },
};

/**
 * Reads the choices of a message or a batch, as it was sent.
 * @param faults gets a text for each field that is unreadable
 */
export function readChoices({ integrations, context }: Fields, faults: string[]): DestinationChoices {
  const { consent, consentManagement } = isFields(context) ? context : ({} as Fields);
  const isReadable = context == null || isFields(context);
  if (isReadable && integrations == null && consent == null && consentManagement == null) return NO_CHOICES;
  const destinations = readIntegrations(integrations, faults);
  const unreadable = Object.entries({
    context,
    'context.consent': consent,
    'context.consentManagement': consentManagement,
  }).find(([, value]) => value != null && !isFields(value) && !isEmptyList(value));
  if (unreadable !== undefined) {
    faults.push(`${unreadable[0]} is not a JSON object, and refuses all categories`);
    return choicesOf(destinations, NO_DESTINATION.consent);
  }
  const given = {
    categoryPreferences: isFields(consent) ? consent.categoryPreferences : undefined,
    deniedConsentIds: isFields(consentManagement) ? consentManagement.deniedConsentIds : undefined,
    allowedConsentIds: isFields(consentManagement) ? consentManagement.allowedConsentIds : undefined,
  };
  return choicesOf(destinations, readConsent(given, faults));
}

/** Adds a batch's choices to those of one of its messages, which take precedence. */
export function withSharedChoices(own: DestinationChoices, shared: DestinationChoices): DestinationChoices {
  if (shared === NO_CHOICES) return own;
  // A message that allows only the destinations that it names gets no others from its batch.
  const inherited = own.integrations?.All === false ? {} : shared.integrations;
  return choicesOf({ ...inherited, ...own.integrations }, { ...shared.consent, ...own.consent });
}

/** Returns the choices in an event's metadata. It returns none unless the event comes from a tracked message. */
export function storedChoices(metadata: Fields = {}): DestinationChoices {
  if (metadata.source !== TRACKING_SOURCE) return NO_CHOICES;
  const { integrations, context, consent } = metadata;
  // Earlier releases kept the categories only in the context. A stored context that is no object has been redacted.
  const read = readChoices({ integrations, context: isFields(context) ? context : undefined }, []);
  if (consent === undefined) return read;
  // A redaction or a stage may have replaced the field.
  return choicesOf(read.integrations, isFields(consent) ? readConsent(consent, []) : NO_DESTINATION.consent);
}

/** A name must be exact to allow a destination, as in Segment. It excludes one whatever its case, spaces and punctuation. */
export function excludesDestination({ integrations = {} }: DestinationChoices, name: string): boolean {
  if (Object.hasOwn(integrations, name)) return !integrations[name];
  return integrations.All === false || includesInAnySpelling(refusedIn(integrations), name);
}

export function refusesCategory({ consent = {} }: DestinationChoices, category: string): boolean {
  const { categoryPreferences: preferences, deniedConsentIds = [], allowedConsentIds } = consent;
  if (allowedConsentIds !== undefined && !allowedConsentIds.includes(category)) return true;
  if (preferences !== undefined && preferences[category] !== true) return true;
  return includesInAnySpelling(deniedConsentIds, category);
}

/** How many of the possible receivers a message refuses. Only `some` depends on who the receiver is. */
export type RefusalExtent = 'none' | 'some' | 'all';

export function refusedDestinations({ integrations = {} }: DestinationChoices): RefusalExtent {
  if (refusedIn(integrations).length === 0) return 'none';
  return integrations.All === false && !Object.values(integrations).includes(true) ? 'all' : 'some';
}

/** A message that refuses every category that it names counts as refusing all. */
export function refusedCategories(choices: DestinationChoices): RefusalExtent {
  const { categoryPreferences: preferences, deniedConsentIds, allowedConsentIds } = choices.consent ?? {};
  const refusesAny =
    deniedConsentIds !== undefined ||
    allowedConsentIds?.length === 0 ||
    (preferences !== undefined && (refusedIn(preferences).length > 0 || isEmpty(preferences)));
  if (!refusesAny) return 'none';
  const named = [...Object.keys(preferences ?? {}), ...(allowedConsentIds ?? [])];
  return named.every((category) => refusesCategory(choices, category)) ? 'all' : 'some';
}

function readIntegrations(given: unknown, faults: string[]): Flags | undefined {
  if (given == null) return undefined;
  // An object holds a destination's settings, and allows it. It is not kept, because it may have personal data.
  const flags = readFlags(given, 'integrations', (value) => value === true || isFields(value), faults);
  if (flags === undefined) return NO_DESTINATION.integrations;
  const { all, ...others } = flags;
  return all === undefined ? flags : { ...others, All: all && others.All !== false };
}

function readConsent(
  { categoryPreferences, deniedConsentIds, allowedConsentIds }: Fields,
  faults: string[],
): ConsentChoices {
  const denied = readIds(deniedConsentIds ?? [], 'deniedConsentIds', faults);
  const allowed = readIds(allowedConsentIds ?? [], 'allowedConsentIds', faults);
  if (denied === undefined || allowed === undefined) return { categoryPreferences: {} };
  const path = 'context.consent.categoryPreferences';
  return {
    ...(categoryPreferences != null && {
      categoryPreferences: readFlags(categoryPreferences, path, (value) => value === true, faults) ?? {},
    }),
    ...(denied.length > 0 && { deniedConsentIds: denied }),
    ...(allowedConsentIds != null && { allowedConsentIds: allowed }),
  };
}

/** Returns undefined if `given` is no list of names. */
function readIds(given: unknown, field: string, faults: string[]): string[] | undefined {
  if (Array.isArray(given) && given.every((id) => typeof id === 'string' || typeof id === 'number'))
    return given.filter((id) => id !== '').map((id) => String(id).toWellFormed());
  faults.push(`context.consentManagement.${field} is not a list of names, and refuses all categories`);
  return undefined;
}

/** Returns undefined if `given` is no object. */
function readFlags(
  given: unknown,
  path: string,
  isYes: (value: unknown) => boolean,
  faults: string[],
): Flags | undefined {
  if (isEmptyList(given)) return {};
  if (!isFields(given)) {
    faults.push(`${path} is not a JSON object, and allows nothing`);
    return undefined;
  }
  const entries = Object.entries(given).filter(([name, value]) => value != null && name !== '__proto__');
  if (entries.some(([, value]) => value !== false && !isYes(value)))
    faults.push(`${path} has a value that is neither true nor false, and counts as false`);
  return Object.fromEntries(entries.map(([name, value]) => [name.toWellFormed(), isYes(value)]));
}

function choicesOf(integrations: Flags = {}, consent: ConsentChoices = {}): DestinationChoices {
  if (isEmpty(integrations) && isEmpty(consent)) return NO_CHOICES;
  return { ...(!isEmpty(integrations) && { integrations }), ...(!isEmpty(consent) && { consent }) };
}

function refusedIn(flags: Flags): string[] {
  return Object.keys(flags).filter((name) => !flags[name]);
}

function includesInAnySpelling(names: readonly string[], name: string): boolean {
  const plain = (text: string) => text.toLowerCase().replace(/[\s\p{P}]/gu, '');
  return names.some((one) => plain(one) === plain(name));
}

function isEmpty(fields: object): boolean {
  return Object.keys(fields).length === 0;
}

/** PHP writes an empty object as an empty list. */
function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
