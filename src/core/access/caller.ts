import type { AppendRequest, WriteRequest } from '../customer-store.js';
import { RingfoldError } from '../errors.js';
import type { Model } from '../model/model.js';
import { sourcesOfReason } from '../model/rule-errors.js';
import { SEGMENTS_AGGREGATE } from '../reserved-names.js';
import {
  ALL,
  covers,
  type ListedRight,
  RIGHT_FLAGS,
  type Rights,
  rightOption,
  SWITCH_FLAGS,
} from './account.js';
import {
  allowsChanging,
  allowsEvent,
  allowsSomeEvent,
  allowsValue,
  CUSTOMER,
  eventRight,
} from './fine-grained-rights.js';

export { CUSTOMER };

/** An error names this many missing event types, which is enough for the report of an order. */
const NAMED_TYPES_MAX = 12;

export type ViewKind = 'indexes' | 'projections';

/** An account that makes a call. The `need` methods throw PERMISSION_DENIED. */
export class Caller {
  readonly name: string;
  readonly rights: Rights;

  constructor(name: string, rights: Rights) {
    this.name = name;
    this.rights = rights;
  }

  has(right: ListedRight, name: string): boolean {
    return covers(this.rights[right], name);
  }

  /** Whether the caller may see everything that is derived from this aggregate. */
  seesAllOf(aggregateType: string): boolean {
    return !this.rights.masked && this.has('read', aggregateType);
  }

  /** Whether the caller may see the reason of a rule's error, which may quote every state that the rule gets. */
  seesReasonOf(error: RingfoldError): boolean {
    return sourcesOfReason(error).every((aggregateType) => this.seesAllOf(aggregateType));
  }

  seesSourcesOf(kind: ViewKind, name: string, model: Model): boolean {
    return model[kind].every((view) => view.name !== name || this.seesAllOf(view.aggregateType));
  }

  maySearch(index: string, model: Model): boolean {
    return this.seesSourcesOf('indexes', index, model) || this.has('indexes', index);
  }

  /** Limits a request for all names, which is an empty list, to the granted names. Other lists stay unchanged. */
  narrow(right: ListedRight, names: readonly string[]): readonly string[] {
    const granted = this.rights[right];
    return names.length > 0 || granted.includes(ALL) ? names : granted;
  }

  need(right: ListedRight, name: string): void {
    if (!this.has(right, name)) throw this.lacks(rightOption(right, name));
    // A masked account may not read segment events: even their times show who matches a condition on a masked field.
    if (this.rights.masked && right === 'read' && name === SEGMENTS_AGGREGATE) throw this.lacks('--unmasked');
  }

  /**
   * Requires the right for each name. An empty list means all names, and requires at least one grant: without any,
   * `narrow` would return an empty list again.
   */
  needEach(right: ListedRight, names: readonly string[]): void {
    for (const name of names) this.need(right, name);
    if (this.rights[right].length === 0) this.need(right, ALL);
  }

  /**
   * Requires the right to read a view. Keys and totals are never masked, so a masked account needs a grant for each
   * view.
   */
  needView(kind: ViewKind, name: string, model: Model): void {
    if (!this.seesSourcesOf(kind, name, model)) this.need(kind, name);
  }

  /** Requires the right for at least one name. It is used before a request is parsed, while its names are unknown. */
  needAny(right: ListedRight): void {
    if (this.rights[right].length === 0) throw this.lacks(`--${RIGHT_FLAGS[right]}`);
  }

  needOperate(): void {
    if (!this.rights.operate) throw this.lacks('--operate');
  }

  /** Requires the right to append these events. If none are given, the right for any one event type is enough. */
  needToAppend(aggregateType: string, events: readonly { readonly type: string }[] = []): void {
    if (this.has('append', aggregateType)) return;
    if (!allowsSomeEvent(this.rights, aggregateType)) throw this.lacks(rightOption('append', aggregateType));
    const refused = events.filter(({ type }) => !allowsEvent(this.rights, aggregateType, type));
    if (refused.length === 0) return;
    const names = new Set(refused.map(({ type }) => eventRight(aggregateType, type)));
    throw this.lacks(rightOption('append', [...names].slice(0, NAMED_TYPES_MAX).join(',')));
  }

  needForAppend({ aggregateType, events, skipsRules }: AppendRequest): void {
    if (skipsRules) this.needOperate();
    this.needToAppend(aggregateType, events);
  }

  needToWrite({ streams, values, skipsRules }: WriteRequest): void {
    if (skipsRules) this.needOperate();
    for (const { aggregateType, events } of streams) this.needToAppend(aggregateType, events);
    for (const { name } of values) this.needToWriteValue(name);
    if (streams.length === 0 && values.length === 0) this.need('append', CUSTOMER);
  }

  /** Requires the right to append some event or to write some value. See `needAny`. */
  needAnyWrite(): void {
    if (this.rights.writeValues.length === 0) this.needAny('append');
  }

  needToWriteValue(name: string): void {
    if (!allowsValue(this.rights, name)) throw this.lacks(rightOption('writeValues', name));
  }

  needToChange(what: 'links' | 'segments'): void {
    if (!allowsChanging(this.rights, what)) throw this.lacks(`--${SWITCH_FLAGS[what]}`);
  }

  /** @param right as options of `ringfold access grant` */
  lacks(right: string): RingfoldError {
    return new RingfoldError('PERMISSION_DENIED', `account '${this.name}' lacks the right ${right}`, {
      details: { account: this.name, right },
    });
  }
}
