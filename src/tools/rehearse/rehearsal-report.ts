import type { Colors } from 'picocolors/types.js';
import type { StateDifference } from '../../core/model/state-differences.js';
import { counted, printable } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { type Consequences, consequencesJson } from './consequences-report.js';
import type { ChangedState, RehearsalTally } from './rehearsal.js';
import type { FailedEvent } from './stream-rehearsal.js';

/** Longer values are truncated, except with `--json`. */
const VALUE_LENGTH_MAX = 80;

/** How many states are listed, except with `--json`. Each failing state needs its own repair, so more of them show. */
const LISTED_STATES_MAX = { differing: 10, failing: 100 };

/** Keeps the first states, to print them after the summary by field. */
export class StateListing {
  readonly #listed = { differing: [] as ChangedState[], failing: [] as ChangedState[] };
  #unlistedCount = 0;

  add(changed: ChangedState): void {
    const kind = changed.failedCount > 0 ? 'failing' : 'differing';
    if (this.#listed[kind].length < LISTED_STATES_MAX[kind]) this.#listed[kind].push(changed);
    else this.#unlistedCount++;
  }

  /** Empty if no state was added. */
  text(colours: Colors): string {
    const { differing, failing } = this.#listed;
    const lines = [...differing, ...failing].map((changed) => changedStateText(changed, colours));
    if (this.#unlistedCount > 0)
      lines.push(`and ${counted(this.#unlistedCount, 'more state')}; --json lists all`);
    return lines.join('\n');
  }
}

function changedStateText(changed: ChangedState, colours: Colors): string {
  const { customerId, aggregate, revision, failsNow } = changed;
  const { differences, differenceCount, failedEvents, failedCount } = changed;
  return [
    `${colours.bold(printable(customerId))}  ${colours.dim(`${aggregate} · revision ${revision}`)}`,
    ...differences.map((difference) => `  ${differenceText(difference, colours)}`),
    ...more(differenceCount - differences.length, 'difference'),
    ...failedEvents.map((event) => `  ${colours.red(failedEventText(event))}`),
    ...more(failedCount - failedEvents.length, 'event'),
    ...(failsNow === undefined ? [] : [`  works with the new model; now: ${printable(failsNow)}`]),
  ].join('\n');
}

function differenceText({ path, now, then }: StateDifference, colours: Colors): string {
  const place = path === '' ? '' : `${colours.cyan(printable(path))}  `;
  return `${place}${valueText(now)} → ${valueText(then)}`;
}

function valueText(value: unknown): string {
  return value === undefined ? 'nothing' : printable(shorten(JSON.stringify(value), VALUE_LENGTH_MAX));
}

function failedEventText({ revision, type, reason }: FailedEvent): string {
  const event = type === '' ? '' : ` (${type})`;
  return printable(`fails at revision ${revision}${event}: ${reason}`);
}

function more(count: number, noun: string): string[] {
  return count > 0 ? [`  and ${counted(count, `more ${noun}`)}`] : [];
}

export function changedStateJson({ failedEvents, failedCount, ...changed }: ChangedState): object {
  return failedCount === 0 ? changed : { ...changed, failedEvents, failedCount };
}

export function totalsText(tally: RehearsalTally, colours: Colors): string {
  const { different, failing } = tally;
  const ofStates = (count: number) => `${count.toLocaleString('en-US')} of ${counted(tally.states, 'state')}`;
  const lines = [
    different === 0
      ? failing === 0 && colours.green(`No differences in ${counted(tally.states, 'state')}.`)
      : colours.yellow(`${ofStates(different)} ${different === 1 ? 'differs' : 'differ'}.`),
    failing > 0 &&
      colours.red(`${ofStates(failing)} cannot be folded with the new model, or would break its schema.`),
    ...[...tally.gone].map(([aggregate, { states, events }]) =>
      colours.red(
        `The new model lacks aggregate ${aggregate}: ${counted(states, 'state')}, ${counted(events, 'event')}.`,
      ),
    ),
    ...[...tally.added].map((aggregate) => `Aggregate ${aggregate} is new.`),
    ...[...tally.sameStateVersion].map(([aggregate, version]) =>
      colours.yellow(
        `Aggregate ${aggregate} has state version ${version} in both models.\n` +
          'Raise it, and add upgradeState: truncated streams cannot be folded again.',
      ),
    ),
    colours.dim(`${counted(tally.events, 'event')}, ${tally.seconds.toFixed(1)} s`),
  ];
  return lines.filter((line) => line !== false).join('\n');
}

export function totalsJson(tally: RehearsalTally, consequences: Consequences): object {
  const { states, events, different, failing, gone, added, sameStateVersion, seconds } = tally;
  return {
    totals: {
      states,
      events,
      different,
      failing,
      missingAggregates: [...gone].map(([aggregate, counts]) => ({ aggregate, ...counts })),
      newAggregates: [...added],
      sameStateVersion: [...sameStateVersion.keys()],
      seconds: Number(seconds.toFixed(3)),
      ...consequencesJson(consequences),
    },
  };
}
