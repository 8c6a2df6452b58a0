// Preloaded with --import into a node that was built with test/mutants/ordered-node.ts. It reads an order from the file
// RINGFOLD_TEST_ORDERS at the start and on each SIGUSR2, and reports what it did in `<file>.said`, one line each:
//   {"crashAt": "append, not on disk", "count": 3}   SIGKILL when that place is reached for the third time
//   {"clockMs": 3600000}                             the wall clock is off by this much; the monotonic clock is not
//   {"bug": "commits alone"}                         turns on a bug that a test must find
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

const file = process.env.RINGFOLD_TEST_ORDERS;

/** What a batch can contain. A place in the life of a batch is named after one of these and a moment. */
const IN_BATCH = {
  vote: ({ ready }) => ready.messages.some(isVote),
  append: ({ ready }) => ready.entries.some(({ kind }) => kind === 'command'),
  apply: ({ appliedTo }, appliedIndex) => appliedTo > appliedIndex,
  'configuration change': ({ ready }) => ready.entries.some(({ kind }) => kind === 'configuration'),
};

/** By place: how often it must still be reached before the process crashes. */
const countdowns = new Map();

globalThis.testOrders = { bug: undefined, reach, reachBatch };

function reach(place) {
  if (!countdowns.has(place)) return;
  countdowns.set(place, countdowns.get(place) - 1);
  if (countdowns.get(place) > 0) return;
  say(`crash at ${place}`);
  process.kill(process.pid, 'SIGKILL');
}

function reachBatch(moment, batch, appliedIndex) {
  if (batch === undefined) return;
  for (const [content, isIn] of Object.entries(IN_BATCH)) {
    if (isIn(batch, appliedIndex)) reach(`${content}, ${moment}`);
  }
}

function isVote({ kind, isPreVote, isGranted }) {
  return !isPreVote && (kind === 'vote_request' || (kind === 'vote_response' && isGranted));
}

function moveClock(byMs) {
  const Real = globalThis.Date;
  globalThis.Date = class extends Real {
    constructor(...given) {
      if (given.length === 0) super(Real.now() + byMs);
      else super(...given);
    }
    static now() {
      return Real.now() + byMs;
    }
  };
}

function say(line) {
  appendFileSync(`${file}.said`, `${line}\n`);
}

function takeOrder() {
  const order = readFileSync(file, 'utf8');
  const { crashAt, count = 1, clockMs, bug } = JSON.parse(order);
  if (crashAt !== undefined) countdowns.set(crashAt, count);
  if (clockMs !== undefined) moveClock(clockMs);
  if (bug !== undefined) globalThis.testOrders.bug = bug;
  say(`ordered ${order}`);
}

process.on('SIGUSR2', takeOrder);
if (existsSync(file)) takeOrder();
