import type { Command } from 'commander';
import { counted } from '../../lib/text/printable.js';
import { parseCount } from '../../tools/input/arguments.js';
import { AppendTrials } from '../../tools/rehearse/append-trials.js';
import {
  type Consequences,
  consequencesText,
  hasFindings,
  isHarmful,
} from '../../tools/rehearse/consequences-report.js';
import { MaskTrials } from '../../tools/rehearse/mask-trials.js';
import { compareWithNode } from '../../tools/rehearse/model-comparison.js';
import { Rehearsal, type RehearsalTally } from '../../tools/rehearse/rehearsal.js';
import {
  changedStateJson,
  StateListing,
  totalsJson,
  totalsText,
} from '../../tools/rehearse/rehearsal-report.js';
import { checkSegments } from '../../tools/rehearse/segment-check.js';
import { ViewTrials } from '../../tools/rehearse/view-trials.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface RehearseCommandOptions {
  rate: number;
}

export function addRehearseCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('rehearse')
    .description('Check what a new model would change.')
    .argument('<modelFiles...>', 'all files of the new model, as you would pass them to `start --model`')
    .option('--rate <events>', 'maximum events per second', parseCount, RATE)
    .addHelpText('after', EXAMPLES);
  setAction<RehearseCommandOptions, [string[]]>(command, parts, (session, options, files) =>
    rehearse(session, options, files, parts),
  );
}

/**
 * The default of `--rate`, in events per second. This rate takes about a fifth of the time of a node that has all
 * partitions.
 */
const RATE = 20_000;

const EXAMPLES = `
Examples:
  $ ringfold rehearse ./my-model.ts
  $ ringfold rehearse ./my-model.ts --json
  $ ringfold rehearse ./my-model.ts --rate 100000

This command changes nothing. It sums up the differences by field, and lists
the first states that differ. Then it says what would happen to segments,
masks, views and appends, and whether the deployment needs two steps.
With --json it prints one line for each state, then the totals.
Exit code 9: some states differ, or another change needs a look.
Exit code 1: a lookup, a view or a segment would fail, a state would differ from
its schema, or a mask would be lost.

Fields of "totals":
  states, events, different, failing, seconds   counts, and the duration
  missingAggregates, newAggregates              aggregates that are gone or new
  sameStateVersion  aggregates with retain that need a higher stateVersion
  refusal           why a node would not start; absent if it would
  warnings          the number of findings, except "Views that would be built"
                    and "Other changes"
  deployment        one-step, two-steps, second-step, incompatible or unknown
  changes           each difference between the models: aggregate, kind,
                    message, and fields that depend on the kind
  failingSegments   segment, reason
  failingViews      kind, name, version, customerId, reason, and an outcome:
                    stops, or leaves-out; isUnique for a unique index
  duplicateKeys     index, count, and an example: key, customerIds
  rebuiltSegments   names
  unchecked         what, reason
  refusedAppends    aggregate, event, count, latest, and a cause:
    version         the new version's schema refuses it. This affects only
                    programs that name no version
    schema          the schema refuses it, even after upcasting
    stage           a new or changed stage drops it, or fails
    rule            its rule refuses it, on the state after the earlier events`;

async function rehearse(
  session: Session,
  { rate }: RehearseCommandOptions,
  files: readonly string[],
  { loadModel, loadSegmentCheck, lowerPriority }: ProgramParts,
): Promise<ExitCode> {
  const { out, colours, callOptions } = session;
  const { json } = session.settings;
  lowerPriority();
  const model = await loadModel(files);
  const segmentFailure = await loadSegmentCheck();
  const progress = startProgress(session, 'rehearse');
  try {
    return await session.withClient(async (client) => {
      const onProgress = ({ events, different }: RehearsalTally) =>
        progress.update(events, `${counted(events, 'event')}  ${different} differ`);
      const comparison = await compareWithNode(client, callOptions, model);
      const trials = {
        appends: new AppendTrials(model, comparison),
        masks: new MaskTrials(model, comparison.changes),
        views: new ViewTrials(model, comparison.changes),
      };
      const rehearsal = new Rehearsal({
        client,
        callOptions,
        model,
        trials,
        eventsPerSecond: rate,
        onProgress,
      });
      const { tally } = rehearsal;
      const listing = new StateListing();
      for await (const changed of rehearsal.run()) {
        if (json) await out.line(JSON.stringify(changedStateJson(changed)));
        else listing.add(changed);
      }
      if (!json)
        for (const text of [tally.fields.text(colours), listing.text(colours)])
          if (text !== '') await out.line(`${text}\n`);
      const segments = await checkSegments(client, callOptions, comparison, (segment, earlier) =>
        segmentFailure(segment, model, earlier),
      );
      const consequences: Consequences = {
        deployment: comparison.deployment,
        refusal: comparison.refusal,
        changes: [
          ...trials.masks.changes,
          ...(comparison.ifStatesDiffer ?? []).filter(({ aggregate }) => tally.changed.has(aggregate)),
        ],
        failingSegments: segments.failing,
        rebuiltSegments: segments.rebuilt,
        refusedAppends: trials.appends.refused,
        failingViews: trials.views.failing,
        duplicateKeys: trials.views.duplicates,
        unchecked: [...comparison.unchecked, ...segments.unchecked, ...trials.appends.unchecked],
      };
      if (json) await out.line(JSON.stringify(totalsJson(tally, consequences)));
      else await out.prose(`${totalsText(tally, colours)}\n\n${consequencesText(consequences, colours)}`);
      const exitCode = exitCodeOf(tally, consequences);
      if (!json && exitCode === EXIT.failed)
        await out.line(
          colours.red('The rehearsal has failed. Resolve the problems above before you deploy.'),
        );
      return exitCode;
    });
  } finally {
    progress.stop();
  }
}

function exitCodeOf({ different, failing, gone }: RehearsalTally, consequences: Consequences): ExitCode {
  if (failing > 0 || gone.size > 0 || isHarmful(consequences)) return EXIT.failed;
  return different > 0 || hasFindings(consequences) ? EXIT.differs : EXIT.ok;
}
