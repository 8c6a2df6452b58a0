import type { Scale } from '../harness.js';

/** One way in which the visits reach the systems. Each is a row of the results. */
export interface Day {
  readonly title: string;
  readonly scenario: string;
  /** PostgreSQL has no replicas here, so it takes part only beside one node. */
  readonly nodeCount: number;
  /** The visits that are open at a time. */
  readonly callers: number;
  /** PostgreSQL's writes need no HTTP service, and Ringfold's are sent with `node:http`. */
  readonly isDirect: boolean;
  readonly messagesPerRequest: number;
  /** In each round. With this seed, the small size is enough to put somebody in each segment. */
  readonly visits: Record<Scale['name'], number>;
}

const BEHIND_HTTP: Day = {
  title: "A shop's day, both behind HTTP",
  scenario: "a shop's day behind HTTP, one node",
  nodeCount: 1,
  callers: 400,
  isDirect: false,
  messagesPerRequest: 1,
  visits: { full: 2000, small: 40 },
};

export const DAYS: readonly Day[] = [
  {
    title: "A shop's day, PostgreSQL called directly",
    scenario: "a shop's day with PostgreSQL called directly, one node",
    nodeCount: 1,
    callers: 64,
    isDirect: true,
    messagesPerRequest: 1,
    visits: { full: 3000, small: 40 },
  },
  BEHIND_HTTP,
  {
    ...BEHIND_HTTP,
    title: "A shop's day, both behind HTTP, batches of 20",
    scenario: "a shop's day behind HTTP in batches of 20, one node",
    messagesPerRequest: 20,
  },
  {
    ...BEHIND_HTTP,
    title: "A shop's day behind HTTP, three nodes",
    scenario: "a shop's day behind HTTP, three nodes",
    nodeCount: 3,
    // Three nodes share the machine. With more callers, a log-in could exceed a tracking request's time.
    callers: 64,
    visits: { full: 800, small: 40 },
  },
];
