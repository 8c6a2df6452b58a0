/**
 * Finds the masks that the new model drops together with their field, as in a rename. Such a loss shows nothing to
 * masked accounts, unless the field's values have moved to a place without a mask.
 *
 * The models alone cannot tell, because a fold or an upcaster can write any field. So the stored data decides.
 */
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { UNLISTED } from '../../core/model/known-events.js';
import {
  ANY_FIELD,
  eventMask,
  hidesAll,
  type MaskPath,
  masked,
  masksOf,
  pathsWithin,
} from '../../core/model/mask.js';
import { mayBeInData, mayBeInState } from '../../core/model/mask-fields.js';
import type { Model } from '../../core/model/model.js';
import type { ModelChange } from '../../core/model/model-changes.js';
import { differencesOf } from '../../core/model/state-differences.js';

/** A shorter text is too likely to occur in an unrelated one. */
const PART_LENGTH_MIN = 3;

/** What the stored data shows about a path that is no longer masked. */
interface LostPath {
  readonly aggregate: string;
  /** Undefined for a path in the state. */
  readonly event: string | undefined;
  readonly path: MaskPath;
  /** A masked account would see the field. */
  isVisible: boolean;
  /** States or events in which the field had a value. */
  filledCount: number;
  /** How many of these show the value in another field under the new model. */
  movedCount: number;
}

export class MaskTrials {
  readonly #model: Model;
  readonly #changes: readonly ModelChange[];
  #lost: LostPath[] = [];

  constructor(model: Model, changes: readonly ModelChange[]) {
    this.#model = model;
    this.#changes = changes;
    for (const change of changes) {
      if (change.kind !== 'masks-removed') continue;
      const { aggregate, state, events } = change;
      for (const { event, paths } of [{ event: undefined, paths: state }, ...events])
        for (const path of paths.map((text) => text.split('.')))
          this.#lost.push({ aggregate, event, path, isVisible: false, filledCount: 0, movedCount: 0 });
    }
    for (const aggregate of model.aggregates) this.addState(aggregate, aggregate.initial);
  }

  /** The changes of the model, without the masks of fields that are gone. Complete once all streams were added. */
  get changes(): ModelChange[] {
    return this.#changes.flatMap((change) => {
      if (change.kind !== 'masks-removed') return change;
      const harmful = (event: string | undefined, paths: readonly string[]) => {
        const gone = this.#lostIn(change.aggregate, event).filter((lost) => this.#isGone(lost));
        return paths.filter((text) => !gone.some(({ path }) => path.join('.') === text));
      };
      const state = harmful(undefined, change.state);
      const events = change.events
        .map(({ event, paths }) => ({ event, paths: harmful(event, paths) }))
        .filter(({ paths }) => paths.length > 0);
      return state.length + events.length + change.metadata.length > 0 ? { ...change, state, events } : [];
    });
  }

  /** Takes every state of the new model, because a lookup can ask for any revision. */
  addState({ type, masks }: Aggregate, state: unknown): void {
    for (const lost of this.#lostIn(type, undefined))
      lost.isVisible ||= valuesAt(masked(state, masksOf({ masks }).state), [lost.path]).length > 0;
  }

  /** @param now the state under the running model; `then` under the new one */
  compareStates({ type, masks }: Aggregate, now: unknown, then: unknown): void {
    for (const lost of this.#lostIn(type, undefined))
      countMove(lost, now, masked(then, masksOf({ masks }).state));
  }

  addEvent(aggregate: Aggregate, type: string, read: () => FoldedEvent): void {
    const paths = eventMask(masksOf(aggregate), type, aggregate.eventVersions.has(type)) ?? [];
    for (const lost of this.#lostIn(aggregate.type, type)) {
      const { version, data } = read();
      const newest = aggregate.newest(type, version, read().data).data;
      const visible = masked(newest, paths);
      lost.isVisible ||= valuesAt(visible, [lost.path]).length > 0;
      countMove(lost, data, visible);
    }
  }

  /** A stream that cannot be folded hides which fields it would have, so no field of its aggregate counts as gone. */
  addFailure({ type }: Aggregate): void {
    this.#lost = this.#lost.filter(({ aggregate }) => aggregate !== type);
  }

  #lostIn(aggregate: string, event: string | undefined): LostPath[] {
    return this.#lost.filter((lost) => lost.aggregate === aggregate && lost.event === event);
  }

  #isGone({ aggregate, event, path, isVisible, filledCount, movedCount }: LostPath): boolean {
    // A rename moves the value everywhere, while an unrelated field matches it only now and then.
    if (isVisible || movedCount > filledCount / 2 || path.every((name) => name === ANY_FIELD)) return false;
    const { initial, stateSchema, eventTypes, schemaOf } = this.#model.aggregate(aggregate);
    if (event !== undefined) return !mayBeInData(path, schemaOf(event));
    // A field that no customer has yet is not gone, as long as a fold may still write it.
    const schemas = [...eventTypes, UNLISTED].map((type) => schemaOf(type)).filter(Boolean);
    return filledCount > 0 || !mayBeInState(path, { initial, stateSchema }, schemas);
  }
}

function countMove(lost: LostPath, now: unknown, visible: unknown): void {
  const hidden = valuesAt(now, [lost.path]).flatMap(filledLeaves);
  if (hidden.length === 0) return;
  lost.filledCount++;
  const shown = differencesOf(now, visible).flatMap(({ then }) => filledLeaves(then));
  if (shown.some((value) => hidden.some((secret) => overlaps(value, secret)))) lost.movedCount++;
}

function valuesAt(value: unknown, paths: readonly MaskPath[]): unknown[] {
  if (value === undefined || paths.length === 0) return [];
  if (hidesAll(paths)) return [value];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => valuesAt(inner, pathsWithin(paths, field)));
}

/** Leaves out `''`, `0`, `false` and `null`, which unrelated fields share. */
function filledLeaves(value: unknown): unknown[] {
  if (!value) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(filledLeaves) : [value];
}

/** A part of a text counts too, because a field may be split, or joined with another. */
function overlaps(one: unknown, other: unknown): boolean {
  if (typeof one !== 'string' || typeof other !== 'string') return one === other;
  const [short, long] = one.length < other.length ? [one, other] : [other, one];
  return short.length < PART_LENGTH_MIN ? short === long : long.toLowerCase().includes(short.toLowerCase());
}
