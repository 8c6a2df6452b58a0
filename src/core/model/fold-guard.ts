import { z } from 'zod';
import { isPlainObject, NotJsonError, toJson } from './json.js';

/**
 * For this many events, each fold is run again on a mutable copy to see whether it changes its input. Freezing does not
 * reveal that, because non-strict code that changes a frozen object fails silently.
 */
const WATCHED_EVENTS = 16;

/** Anything with a fold: a known event, an index or a projection. */
export interface Folding {
  fold(state: unknown, event: unknown): unknown;
}

/** Words that describe the guarded value in messages. */
interface MessageWords {
  readonly name: string;
  /** Names the other values that may share objects with this one. */
  readonly sharedBy: string;
  /** The other frozen objects that a fold can reach. */
  readonly others: string;
}

const STATES: MessageWords = {
  name: 'state',
  sharedBy: 'states of other customers',
  others: 'an object of the model',
};

/**
 * Keeps folds from mixing up customers. States share objects with each other and with the model: a constant that a fold
 * returns becomes part of many states. So every result of a fold is frozen before it is used.
 */
export class FoldGuard {
  /** Counts the checks that run a function again. Their time must not make a slow function count as a loop. */
  static secondRuns = 0;
  private readonly words: MessageWords;
  /** How many events each fold has been watched for. */
  private readonly watched = new Map<Folding['fold'], number>();

  constructor(words: MessageWords = STATES) {
    this.words = words;
  }

  /**
   * Freezes a state before a fold gets it. A state that was read from a row is not frozen yet, so a fold that changes
   * its input would otherwise fail for some states and not for others.
   */
  protect(state: unknown): void {
    if (!Object.isFrozen(state)) freezeState(state, undefined);
  }

  /** Describes what is wrong with the state that a fold returned, or returns undefined. */
  faultOf(next: unknown, known: Folding, state: unknown, event: unknown): string | undefined {
    if (!isFrozenJson(next, state)) return this.notJson(next);
    const watched = this.watched.get(known.fold) ?? 0;
    if (watched === WATCHED_EVENTS) return undefined;
    const changed = this.changedPart(known, state, event);
    if (changed !== undefined) return this.changedInPlace(changed);
    this.watched.set(known.fold, watched + 1);
    return undefined;
  }

  /** Explains why a fold threw. V8's message for changing a frozen object names neither the object nor the fix. */
  reasonFor(thrown: unknown, known: Folding, state: unknown, event: unknown): string {
    const message = thrown instanceof Error ? thrown.message : String(thrown);
    if (!(thrown instanceof TypeError) || !FROZEN.test(message)) return message;
    const changed = this.changedPart(known, state, event) ?? this.words.others;
    return `${this.changedInPlace(changed)} (${message})`;
  }

  private changedInPlace(what: string): string {
    return `it changed ${what}, which ${this.words.sharedBy} may share: return a new value instead`;
  }

  private notJson(next: unknown): string {
    try {
      toJson(next);
    } catch (thrown) {
      if (thrown instanceof NotJsonError)
        return `in what it returned, ${this.pathText(thrown.path)} ${thrown.message}`;
    }
    return 'it returned what JSON cannot hold';
  }

  /** Finds where a fold changes its input, by running it again on a mutable copy. */
  private changedPart(known: Folding, state: unknown, event: unknown): string | undefined {
    try {
      FoldGuard.secondRuns++;
      const copy = toJson(state);
      try {
        known.fold(copy, event);
      } catch {
        // The fold may have changed the copy before it threw, so compare anyway.
      }
      const path = difference(state, copy);
      return path && this.pathText(path);
    } catch {
      // The state cannot be copied, so the place is unknown.
      return undefined;
    }
  }

  private pathText(path: readonly PropertyKey[]): string {
    return z.core.toDotPath([this.words.name, ...path]);
  }
}

/** V8's messages for a change to a frozen object. */
export const FROZEN = /read only property|not extensible|^Cannot (delete|redefine) property/;

function isFrozenJson(next: unknown, state: unknown): boolean {
  try {
    return freezeState(next, state);
  } catch (thrown) {
    // The stack is exhausted: the state contains itself.
    if (thrown instanceof RangeError) return false;
    throw thrown;
  }
}

/** The path to the first place where two JSON values differ. */
function difference(before: unknown, after: unknown): PropertyKey[] | undefined {
  if (before === after) return undefined;
  if (typeof before !== 'object' || typeof after !== 'object' || before === null || after === null) return [];
  const [fields, fieldsAfter] = [before, after] as [Record<string, unknown>, Record<string, unknown>];
  for (const field of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const within = difference(fields[field], fieldsAfter[field]);
    if (within !== undefined) return [Array.isArray(before) ? Number(field) : field, ...within];
  }
  return undefined;
}

/**
 * Deeply freezes the result of a fold, so that a later fold fails instead of changing objects that other customers'
 * states share. Unchanged parts are already frozen, so only new parts cost time.
 *
 * @param before the frozen state that the fold was given
 * @returns false if the value is not JSON; it may then be partly frozen
 */
function freezeState(value: unknown, before: unknown): boolean {
  if (typeof value !== 'object') return isJsonPrimitive(value);
  return value === null || value === before || freezeObject(value, before);
}

function isJsonPrimitive(value: unknown): boolean {
  return typeof value === 'number'
    ? Number.isFinite(value)
    : typeof value === 'string' || typeof value === 'boolean';
}

/**
 * Already frozen objects whose contents have been checked. Such an object has moved within the state, or is a constant
 * that the author may have frozen only shallowly.
 */
const checkedObjects = new WeakSet<object>();

function freezeObject(value: object, before: unknown): boolean {
  const wasFrozen = Object.isFrozen(value);
  if (wasFrozen && checkedObjects.has(value)) return true;
  if (!freezeParts(value, before)) return false;
  if (wasFrozen) checkedObjects.add(value);
  else Object.freeze(value);
  return true;
}

function freezeParts(value: object, before: unknown): boolean {
  const isArray = Array.isArray(value);
  if (!isArray && !isPlainObject(value)) return false;
  // Unchanged fields keep their position, and reading them by position is much faster than by name.
  const parts: readonly unknown[] = isArray ? value : Object.values(value);
  const partsBefore = partsOf(before);
  for (let at = 0; at < parts.length; at++) {
    const part = parts[at];
    // JSON omits an undefined field, which reads the same afterwards. In a list it would become null.
    if (part === undefined && !isArray) continue;
    if (!freezeState(part, at < partsBefore.length ? partsBefore[at] : undefined)) return false;
  }
  return true;
}

function partsOf(before: unknown): readonly unknown[] {
  if (typeof before !== 'object' || before === null) return NO_PARTS;
  return Array.isArray(before) ? before : Object.values(before);
}

const NO_PARTS: readonly unknown[] = [];
