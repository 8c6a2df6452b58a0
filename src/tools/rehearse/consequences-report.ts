import type { Colors } from 'picocolors/types.js';
import { changeText, eventText, replacementLosses } from '../../core/model/model-change-text.js';
import { isBackward, type ModelChange, needsTwoSteps } from '../../core/model/model-changes.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { RefusedAppends } from './append-trials.js';
import type { DuplicateKeys } from './duplicate-count.js';
import type { Deployment, Unchecked } from './model-comparison.js';
import type { FailingSegment } from './segment-check.js';
import type { FailingView } from './view-trials.js';

/** What a deployment would change besides the states. */
export interface Consequences {
  readonly changes: readonly ModelChange[];
  readonly failingSegments: readonly FailingSegment[];
  readonly failingViews: readonly FailingView[];
  readonly duplicateKeys: readonly DuplicateKeys[];
  readonly rebuiltSegments: readonly string[];
  readonly refusedAppends: readonly RefusedAppends[];
  readonly unchecked: readonly Unchecked[];
  readonly deployment: Deployment;
  readonly refusal?: string | undefined;
}

/** The sections of the report, in the order in which they are printed. */
const SECTIONS = {
  refusal: { heading: 'Why a node would not start', isWarning: true },
  segments: { heading: 'Segments that would fail', isWarning: true },
  failingViews: { heading: 'Views that would fail', isWarning: true },
  duplicates: { heading: 'Duplicates that would stay in unique indexes', isWarning: true },
  lost: { heading: 'What would be lost', isWarning: true },
  appends: { heading: 'Appends of running programs that would be refused', isWarning: true },
  mistakes: { heading: 'To correct in the new model', isWarning: true },
  views: { heading: 'Views that would be built', isWarning: false },
  other: { heading: 'Other changes', isWarning: false },
  unchecked: { heading: 'Not checked', isWarning: true },
} as const;

type Line = readonly [section: keyof typeof SECTIONS, text: string];

const CAUSES: Readonly<Record<RefusedAppends['cause'], string>> = {
  schema: 'would not match the schema',
  version: 'would be refused without a version',
  stage: 'would not pass a stage',
  rule: 'would not pass the rule',
};

export function consequencesText(consequences: Consequences, colours: Colors): string {
  const lines = linesOf(consequences);
  const sections = Object.entries(SECTIONS).flatMap(([name, { heading, isWarning }]) => {
    const texts = lines.flatMap(([section, text]) => (section === name ? `  - ${printable(text)}` : []));
    const paint = isWarning ? colours.yellow : colours.bold;
    return texts.length === 0 ? [] : [paint(`${heading}:`), ...texts].join('\n');
  });
  return [...sections, deploymentText(consequences)].join('\n\n');
}

export function consequencesJson(consequences: Consequences): object {
  const warnings = linesOf(consequences).filter(([section]) => SECTIONS[section].isWarning).length;
  const changes = consequences.changes.map((change) => ({ ...change, message: changeText(change) }));
  return { warnings, ...consequences, changes };
}

/** Whether a segment or a view would fail, or masked accounts would see more. */
export function isHarmful({ failingSegments, failingViews, changes }: Consequences): boolean {
  return (
    failingSegments.length > 0 ||
    failingViews.some(({ outcome, isUnique }) => outcome === 'stops' || isUnique) ||
    changes.some(({ kind }) => kind === 'masks-removed')
  );
}

/** Whether the rehearsal has found something to warn of. What it could not check does not count. */
export function hasFindings(consequences: Consequences): boolean {
  return linesOf(consequences).some(([section]) => section !== 'unchecked' && SECTIONS[section].isWarning);
}

function linesOf({
  changes,
  failingSegments,
  failingViews,
  duplicateKeys,
  rebuiltSegments,
  refusedAppends,
  unchecked,
  refusal,
}: Consequences): Line[] {
  return [
    ...(refusal === undefined ? [] : [['refusal', refusal] as const]),
    ...failingSegments.map(({ segment, reason }): Line => ['segments', `${segment}: ${reason}`]),
    ...failingViews.map((failing): Line => ['failingViews', failingViewText(failing)]),
    ...duplicateKeys.map((found): Line => ['duplicates', duplicatesText(found)]),
    ...changes.map((change) => changeLine(change, changes)).filter((line) => line !== undefined),
    ...rebuiltSegments.map((name): Line => ['views', `segment '${name}' is built again, as a backfill`]),
    ...refusedAppends.map((refused): Line => ['appends', refusedText(refused)]),
    ...unchecked.map(({ what, reason }): Line => ['unchecked', `${what}: ${reason}`]),
  ];
}

/** Describes a change of the model. Undefined if another line of the report covers it. */
function changeLine(change: ModelChange, all: readonly ModelChange[]): Line | undefined {
  const text = changeText(change);
  switch (change.kind) {
    case 'aggregate-added':
      return undefined;
    case 'built-in-replaced': {
      const losses = replacementLosses(all, change.aggregate).join(', ');
      const advice = change.aggregate === 'customer' ? '. `customer.extend` keeps them' : '';
      return ['lost', losses === '' ? text : `${text}, and loses ${losses}${advice}`];
    }
    case 'masks-removed':
    case 'view-removed':
    case 'rule-removed':
    case 'stage-removed':
    case 'retention-shortened':
      return ['lost', text];
    case 'event-removed': {
      const { aggregate } = change;
      const events = all.flatMap((one) =>
        one.kind === 'event-removed' && one.aggregate === aggregate ? one.event : [],
      );
      if (events[0] !== change.event) return undefined;
      return [
        'appends',
        events.length === 1 ? text : `these events of '${aggregate}' are missing: ${events.join(', ')}`,
      ];
    }
    case 'aggregate-removed':
    case 'event-version-lowered':
      return ['appends', text];
    case 'default-version-changed':
      return [
        'appends',
        `${text}. Give the event \`defaultVersion: ${change.from}\`, unless every program names its version`,
      ];
    case 'upgrade-state-missing':
    case 'state-version-lowered':
      return ['mistakes', text];
    case 'view-changed':
      return ['mistakes', `${text}. Raise it, or the stored rows stay as they are`];
    case 'view-added':
      return ['views', text];
    case 'view-rebuilt': {
      const loss = change.view === 'projection' ? '. It cannot count the events of removed customers' : '';
      return [isBackward(change) ? 'mistakes' : 'views', text + loss];
    }
    default:
      return ['other', text];
  }
}

function failingViewText({ kind, name, outcome, isUnique, reason }: FailingView): string {
  const writes = isUnique ? ', and refuse every new key' : '';
  return `${kind} '${name}' would ${outcome === 'stops' ? 'stop' : 'leave out a customer'}${writes}: ${reason}`;
}

function duplicatesText({ index, count, example: { key, customerIds } }: DuplicateKeys): string {
  return `index '${index}': customers share ${counted(count, 'key')}, such as ${JSON.stringify(key)} (${customerIds.join(' and ')})`;
}

function refusedText({ aggregate, event, cause, count, latest }: RefusedAppends): string {
  const day = new Date(latest.recordedAtMs).toISOString().slice(0, 'yyyy-mm-dd'.length);
  return (
    `${eventText(aggregate, event)}: ${counted(count, 'stored event')} ${CAUSES[cause]}. ` +
    `The latest is revision ${latest.revision} of ${latest.customerId}, from ${day}: ${latest.reason}`
  );
}

function deploymentText({ deployment, changes, refusal }: Consequences): string {
  // The correction may be a new version, which changes the number of steps.
  if (refusal !== undefined && deployment !== 'incompatible')
    return 'A node would not start with this model. Unless you mean to use --accept-change, correct it, and rehearse again.';
  const firstOf = (applies: (change: ModelChange) => boolean) =>
    printable(changeText(changes.find(applies)!));
  switch (deployment) {
    case 'one-step':
      return changes.some(({ kind }) => kind === 'event-added' || kind === 'aggregate-added')
        ? 'One step is enough. Append the new events only when every node has the new model.'
        : 'One step is enough.';
    case 'two-steps':
      return (
        `Two steps are needed, because ${firstOf(needsTwoSteps)}.\n` +
        'Restart every node with `--model NEW --previous-model OLD`, then with `--model NEW`.'
      );
    case 'second-step':
      return 'The node is in the first step. Once every node is, restart them without --previous-model.';
    case 'incompatible':
      return `The new model cannot read all that the running one may store: ${firstOf(isBackward)}.`;
    case 'unknown':
      return 'Two steps may be needed.';
  }
}
