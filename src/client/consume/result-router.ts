import type { ErrorCode } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { customer } from '../../core/shop/customer.js';
import { isThenable } from '../../lib/async/is-thenable.js';
import { withVersions } from '../calls/typed-events.js';
import type { Effects, EventHandler } from '../consume-types.js';
import type { Client, NewEvent } from '../types.js';

type Result = Awaited<ReturnType<EventHandler>>;
type Append = NonNullable<Effects['append']>[number];
/** A timer or a refusal has no `type`. */
type Handled = { readonly customerId: string; readonly type?: string };

/** After these refusals, `customer` would refuse the event whatever its data. */
const REFUSALS_OF_TYPE: readonly ErrorCode[] = ['UNKNOWN_EVENT', 'UNKNOWN_AGGREGATE', 'PERMISSION_DENIED'];

/**
 * Names a typed consumer's own aggregate in the appends that only this aggregate can take.
 *
 * The node is asked whether `customer` takes an event, because its model may extend or replace `customer`. Any other
 * append is passed on unchanged: it goes to `customer`, or the node refuses it as ambiguous.
 */
export class ResultRouter {
  readonly #client: Client;
  readonly #own: Aggregate;
  readonly #consumerName: string;
  /** By event type: whether `customer` takes it. */
  readonly #answers = new Map(customer.eventTypes.map((type) => [type, true]));
  readonly #warnings = new Set<string>();

  constructor(client: Client, own: Aggregate, consumerName: string) {
    this.#client = client;
    this.#own = own;
    this.#consumerName = consumerName;
  }

  wrap<Subject>(handler: EventHandler<Subject>): EventHandler<Subject> {
    if (typeof handler !== 'function') return handler;
    return (subject, attempt) => {
      const result = handler(subject, attempt);
      const route = (settled: Result) => this.#routeAll(settled, subject as Handled);
      return isThenable(result) ? Promise.resolve(result).then(route) : route(result);
    };
  }

  #routeAll(result: Result, handled: Handled): Result | Promise<Result> {
    const appends = (result as Effects | undefined)?.append;
    if (!Array.isArray(appends)) return result;
    for (const append of appends) this.#warnOfOlderVersion(append);
    if (!appends.some((append) => this.#mayBeOwn(append))) return result;
    return this.#route(appends, handled).then((append) => ({ ...(result as Effects), append }));
  }

  async #route(appends: readonly Append[], handled: Handled): Promise<Append[]> {
    const routed: Append[] = [];
    for (const append of appends) {
      const isOwn = this.#mayBeOwn(append) && !(await this.#staysWithCustomer(append, handled));
      routed.push(
        isOwn
          ? { ...append, aggregate: this.#own.type, events: withVersions(this.#own, append.events) }
          : append,
      );
    }
    return routed;
  }

  #mayBeOwn(append: Append | undefined): boolean {
    const { type, eventVersions } = this.#own;
    if (type === customer.type || append?.aggregate !== undefined) return false;
    const events = eventsOf(append);
    return events.length > 0 && events.every((event) => eventVersions.has(event?.type));
  }

  async #staysWithCustomer(append: Append, handled: Handled): Promise<boolean> {
    const types = eventsOf(append).map(({ type }) => type);
    // A copy of the handled event is meant for `customer`. In its own stream, it would count twice and be handled again.
    const isCopy = append.customerId === handled.customerId && types.some((type) => type === handled.type);
    for (const type of isCopy ? [] : types) {
      if (!(this.#answers.get(type) ?? (await this.#customerTakes(append.customerId, type)))) return false;
    }
    return true;
  }

  /** Without a clear answer, the default stands, and the node is asked again next time. */
  async #customerTakes(customerId: string, type: string): Promise<boolean> {
    const [check] = await this.#client.checkAppends([{ customerId, events: { type, data: {} } }]);
    const code = check?.status === 'refused' ? check.error.code : undefined;
    const takes = code === undefined || code === 'INVALID_EVENT';
    if (!takes && !REFUSALS_OF_TYPE.includes(code)) return true;
    this.#answers.set(type, takes);
    return takes;
  }

  /** The types describe the newest shape, but a released program may return the shape of `defaultVersion`. */
  #warnOfOlderVersion(append: Append | undefined): void {
    const { type, defaultVersions } = this.#own;
    if ((append?.aggregate ?? customer.type) !== type) return;
    for (const event of eventsOf(append)) {
      const version = defaultVersions?.get(event?.type);
      if (version !== undefined && event.version === undefined)
        this.#warnOnce(
          `'${event.type}' is read as version ${version}, its defaultVersion. Set \`version\` in the result`,
        );
    }
  }

  #warnOnce(message: string): void {
    if (this.#warnings.has(message)) return;
    this.#warnings.add(message);
    process.emitWarning(`consumer '${this.#consumerName}': ${message}`, {
      code: 'RINGFOLD_AMBIGUOUS_APPEND',
    });
  }
}

function eventsOf(append: Append | undefined): NewEvent[] {
  return [append?.events ?? []].flat();
}
