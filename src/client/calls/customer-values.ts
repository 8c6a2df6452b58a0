import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { checkCustomerId, checkValueName } from '../../core/check-names.js';
import type * as domain from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { utf8Text } from '../../lib/binary/bytes.js';
import { parseKeepingDigits } from '../../lib/json/exact-json.js';
import { checkOneOf, checkText, reasonOf } from '../check-arguments.js';
import { traced } from '../tracing/call-trace.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callOwner, exchangeWithOwner } from '../transport/owner-calls.js';
import { withRetries } from '../transport/retry.js';
import type {
  CustomerChanges,
  CustomerValue,
  DeleteValueOptions,
  DeleteValueResult,
  GetValueOptions,
  ListValuesOptions,
  PutValueOptions,
  PutValueResult,
  Values,
  WriteOptions,
  WriteResult,
} from '../value-types.js';
import { answer } from './answer.js';
import { CALL_OPTIONS, checkRequest } from './check-request.js';
import { freshness } from './lookup-request.js';
import { isCallersRepeat } from './results.js';
import { writeRequest } from './write-request.js';

const WRITE_OPTIONS = [...CALL_OPTIONS, 'appendId'];
const DELETE_OPTIONS = [...WRITE_OPTIONS, 'expected'];
const PUT_OPTIONS = [...DELETE_OPTIONS, 'ttlMs'];
const FRESHNESS_OPTIONS = ['consistency', 'sessionToken'];
const GET_OPTIONS = [...CALL_OPTIONS, ...FRESHNESS_OPTIONS];
const LIST_OPTIONS = [...GET_OPTIONS, 'namesOnly'];

/** Tracks the positions of all reads and writes, and decides how fresh reads must be. */
interface SeenPositions {
  freshness(customerId: string): GetValueOptions;
  record(sessionToken: string): void;
}

/** Reads and writes the values of customers, alone or together with appends. */
export class CustomerValues implements Values {
  private readonly nodes: ClusterConnections;
  private readonly deadlineMs: number;
  private readonly session: SeenPositions | undefined;

  /** @param session without one, callers choose how fresh reads must be */
  constructor(nodes: ClusterConnections, deadlineMs: number, session?: SeenPositions) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
    this.session = session;
  }

  async put(
    customerId: string,
    name: string,
    value: unknown,
    options: PutValueOptions = {},
  ): Promise<PutValueResult> {
    const changes = () => {
      const { expected, ttlMs } = options;
      return { values: [{ name, value, expected, ttlMs }] };
    };
    const { valueVersion, sessionToken, repeated } = await this.call(
      customerId,
      changes,
      options,
      PUT_OPTIONS,
    );
    return answer({ version: BigInt(valueVersion), sessionToken, repeated });
  }

  async delete(
    customerId: string,
    name: string,
    options: DeleteValueOptions = {},
  ): Promise<DeleteValueResult> {
    const changes = () => ({ values: [{ name, delete: true as const, expected: options.expected }] });
    const { sessionToken, repeated } = await this.call(customerId, changes, options, DELETE_OPTIONS);
    return { sessionToken, repeated };
  }

  /** Writes appends and values atomically. */
  async write(
    customerId: string,
    changes: CustomerChanges,
    options: WriteOptions = {},
  ): Promise<WriteResult> {
    const result = await this.call(customerId, () => changes, options, WRITE_OPTIONS);
    const { streams, valueVersion, sessionToken, repeated } = result;
    return answer({
      appends: streams.map(({ firstRevision, lastRevision, ...others }) =>
        answer({
          firstRevision: BigInt(firstRevision),
          lastRevision: BigInt(lastRevision),
          ...others,
        }),
      ),
      valueVersion: valueVersion === 0 ? undefined : BigInt(valueVersion),
      sessionToken,
      repeated,
    });
  }

  async get<Value = unknown>(
    customerId: string,
    name: string,
    options: GetValueOptions = {},
  ): Promise<CustomerValue<Value> | undefined> {
    const names = () => {
      checkText(name, 'the name of a value');
      checkValueName(name);
      return [name];
    };
    const { values, sessionToken } = await this.read(customerId, names, options, GET_OPTIONS);
    const [value] = values;
    return value && (customerValue(value, sessionToken) as CustomerValue<Value>);
  }

  list(customerId: string, options?: ListValuesOptions & { namesOnly?: false }): Promise<CustomerValue[]>;
  list(customerId: string, options: ListValuesOptions): Promise<Omit<CustomerValue, 'value'>[]>;
  async list(customerId: string, options: ListValuesOptions = {}): Promise<Omit<CustomerValue, 'value'>[]> {
    const { values, sessionToken } = await this.read(customerId, () => [], options, LIST_OPTIONS);
    return values.map((value) => (options.namesOnly ? valueHead : customerValue)(value, sessionToken));
  }

  /** Sends a write, with retries. A retry carries the same append id, so it cannot overwrite a later change. */
  private async call(
    customerId: string,
    changes: () => CustomerChanges,
    options: WriteOptions,
    known: readonly string[],
  ): Promise<domain.WriteResult> {
    const checked = checkRequest(options, known, this.deadlineMs, () =>
      CUSTOMER_STORE_SERVICE.write.requestSerialize(writeRequest(customerId, changes(), options.appendId)),
    );
    return await callOwner(this.nodes, customerId, 'write', checked, (result) => {
      this.session?.record(result.sessionToken);
      return { ...result, repeated: isCallersRepeat(result, options.appendId) };
    });
  }

  private async read(
    customerId: string,
    names: () => string[],
    options: ListValuesOptions,
    known: readonly string[],
  ): Promise<domain.GetValuesResult> {
    const { nodes, deadlineMs, session } = this;
    let wanted = options;
    const allowed = session === undefined ? known : known.filter((name) => !FRESHNESS_OPTIONS.includes(name));
    const { request, bounds } = checkRequest(options, allowed, deadlineMs, () => {
      checkText(customerId, 'the customer id');
      checkCustomerId(customerId);
      if (session !== undefined) wanted = session.freshness(customerId);
      const { namesOnly = false } = options;
      checkOneOf(namesOnly, [true, false], 'namesOnly');
      return CUSTOMER_STORE_SERVICE.getValues.requestSerialize({
        customerId,
        names: names(),
        namesOnly,
        ...freshness(wanted),
      });
    });
    const attempt = () => {
      const isLinearizable = freshness(wanted).consistency === 'linearizable';
      const route = isLinearizable ? nodes.routeTo(customerId) : nodes.routeToReplica(customerId);
      return exchangeWithOwner(nodes, customerId, 'getValues', request, bounds, route);
    };
    const result = await traced('getValues', bounds, () => withRetries(nodes, bounds, attempt));
    session?.record(result.sessionToken);
    return result;
  }
}

function valueHead(
  { name, version, expiresAtMs }: domain.CustomerValue,
  sessionToken: string,
): Omit<CustomerValue, 'value'> {
  const expiresAt = expiresAtMs === 0 ? undefined : new Date(expiresAtMs);
  return answer({ name, version: BigInt(version), expiresAt, sessionToken });
}

function customerValue(value: domain.CustomerValue, sessionToken: string): CustomerValue {
  const { name, version, expiresAt } = valueHead(value, sessionToken);
  return answer({ name, value: parsed(value), version, expiresAt, sessionToken });
}

/**
 * Parses a stored value. It may not be JSON, because nodes accept any bytes. Long numbers, which earlier releases
 * accepted, keep their digits.
 */
function parsed({ name, value }: domain.CustomerValue): unknown {
  try {
    return parseKeepingDigits(utf8Text(value));
  } catch (cause) {
    const message = `the value ${JSON.stringify(name)} is not JSON (${reasonOf(cause)}): another program has put it`;
    throw new RingfoldError('INVALID_ARGUMENT', message, { cause });
  }
}
