import { findProgram } from '../server-process.js';

/** A way to do something, of Ringfold or of a peer: what callers call, again and again. */
export interface Operation {
  /** What is done, as the table says it: `GET of a ready-made state`. */
  readonly how: string;
  /** Does it once, with the customer at this place of the list, and checks the answer. */
  call(at: number): Promise<unknown>;
}

/** Where another process reaches a running system. */
export interface Target {
  readonly client: 'ringfold' | 'redis' | 'postgresql';
  readonly address: string;
}

/** A load generator's own client of a `Target`. */
export interface Connection {
  /** The system's fastest lookup. */
  readonly lookup: Operation;
  readonly append: Operation;
  /** Checks that the system has exactly the appends of this connection. */
  check(): Promise<void>;
}

/** The customers that a system holds. */
export type Holding = Pick<PeerOptions, 'customers' | 'eventCount'>;

/** Ringfold or a peer, running and holding the customers. */
export interface Contender {
  /** The servers whose CPU time counts, each with its child processes. */
  readonly pids: readonly number[];
  /** Only systems whose latency is measured have one. */
  readonly target?: Target;
  readonly lookups: readonly Operation[];
  readonly appends: readonly Operation[];
  /** Of state without history. Reads come after each customer has had a put. */
  readonly valuePuts?: readonly Operation[];
  readonly valueGets?: readonly Operation[];
  /** An event on its way: appended, handled by a consumer, and acknowledged by that. */
  readonly deliveries?: readonly Operation[];
  /** Of a customer by email; none where that takes a design of one's own. */
  readonly finds?: readonly Operation[];
  /** The revenue of each day, where there are orders. */
  readonly revenues?: readonly Operation[];
  /** That what was appended is there, and nothing twice. */
  check(): Promise<void>;
  stop(): Promise<void>;
}

export interface RunningPeer extends Contender {
  readonly version: string;
}

export interface PeerOptions {
  /** For everything that it writes; removed afterwards. */
  directory: string;
  /** How many are looked up, and how many are appended to. */
  customers: number;
  /** Events of each customer who is looked up. Redis takes only `EVENTS_PER_CUSTOMER`, or 0 if nobody is looked up. */
  eventCount?: number;
  /** Events that the revenue is the sum of. Default: none. */
  orders?: number;
}

/** Software that may not be installed. */
export interface Installable {
  readonly name: string;
  /** Programs that it needs. */
  readonly programs: readonly string[];
  readonly debianPackage: string;
}

/** What Ringfold is compared with. */
export interface Peer extends Installable {
  start(options: PeerOptions): Promise<RunningPeer>;
}

/** Undefined when it can be started here; else what to do about it. */
export function whyNotHere({ name, programs, debianPackage }: Installable): string | undefined {
  const missing = programs.filter((program) => findProgram(program) === undefined);
  if (missing.length === 0) return undefined;
  return `${name} is skipped: ${missing.join(' and ')} not found; apt-get install ${debianPackage}`;
}

/** @throws Error when it is not there: see `whyNotHere` */
export function programOf({ name, debianPackage }: Installable, program: string): string {
  const path = findProgram(program);
  if (path === undefined) throw new Error(`${name} needs ${program}: apt-get install ${debianPackage}`);
  return path;
}

/** Does something for each of 0 … count-1, so many at a time. */
export async function eachOf(count: number, atOnce: number, work: (at: number) => Promise<unknown>) {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
