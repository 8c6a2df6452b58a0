/**
 * The author's code that makes an aggregate's states. Stored states are a cache: each carries the fingerprint of this
 * code, and one with another fingerprint is folded again. Built-in code is left out, so that an upgrade of Ringfold is
 * no change.
 */
import { xxHash32 } from '../hash.js';
import type { StateCode } from './aggregate.js';
import type { CheckedDefinition } from './check-definition.js';
import type { CheckedExtension } from './check-extension.js';
import { authorSource } from './fingerprint.js';
import { type KnownEvent, UNLISTED } from './known-events.js';

const FOLD = 'the fold of ';
const UPCASTERS = 'the upcasters of ';

export function codeOfDefinition({ initial, events, upgradeState }: CheckedDefinition): StateCode {
  const unlisted = events.unlisted ? [{ ...events.unlisted, type: UNLISTED }] : [];
  const parts = [...events.byType.values(), ...unlisted].flatMap(partsOf);
  return { initial, ...(upgradeState && { upgradeState }), ...Object.fromEntries(parts) };
}

/** Lists every built-in event, because a fold that is added to one also applies to the events that are stored already. */
export function codeOfExtension({ events }: CheckedDefinition, added: CheckedExtension): StateCode {
  const builtIn = [...events.byType.keys()].map((type) => ({ type, fold: undefined, upcasters: [] }));
  const own = added.events.map((event) =>
    events.byType.has(event.type) ? { ...event, upcasters: [] } : event,
  );
  return { initial: added.initial, ...Object.fromEntries([...builtIn, ...own].flatMap(partsOf)) };
}

function partsOf(event: Pick<KnownEvent, 'type' | 'upcasters'> & { fold: unknown }): [string, unknown][] {
  const { type, fold, upcasters } = event;
  return [
    [`${FOLD}'${type}'`, fold ?? null],
    // An empty list is a part too, because the first upcaster changes the events that are stored already.
    [`${UPCASTERS}'${type}'`, upcasters],
  ];
}

/** Returns the part that does the work of the named one. An event that is not listed has the parts of `*`. */
export function partOf<Part>(parts: Readonly<Record<string, Part>>, name: string): Part | undefined {
  return parts[name] ?? parts[name.replace(/'.*'$/s, `'${UNLISTED}'`)];
}

/** @param eventTypes empty for all */
export function upcastersIn<Part>(
  code: Readonly<Record<string, Part>>,
  eventTypes: ReadonlySet<string>,
): Record<string, Part> {
  const names =
    eventTypes.size === 0
      ? Object.keys(code).filter((name) => name.startsWith(UPCASTERS))
      : [...eventTypes].map((type) => `${UPCASTERS}'${type}'`);
  return Object.fromEntries(
    names.flatMap((name) => (partOf(code, name) === undefined ? [] : [[name, partOf(code, name)!]])),
  );
}

/** Hashes values and the exact text of functions. It is never 0, which stands for no code of an author. */
export function codeFingerprintOf(...parts: readonly unknown[]): number {
  const text = JSON.stringify(parts, (_, part) =>
    typeof part === 'function' ? authorSource(part).replaceAll('\r\n', '\n') : part,
  );
  return xxHash32(new TextEncoder().encode(text)) || 1;
}

/** The fingerprint of all code that makes a model's states, or 0 if that is all built in. */
export function modelCodeFingerprint(
  aggregates: readonly { readonly codeFingerprint?: number | undefined }[],
): number {
  const fingerprints = aggregates.flatMap(({ codeFingerprint }) => codeFingerprint ?? []);
  return fingerprints.length === 0 ? 0 : codeFingerprintOf(fingerprints.sort());
}
