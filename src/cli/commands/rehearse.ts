import type { Command } from 'commander';
import { counted } from '../../lib/printable.js';
import { parseCount } from '../../tools/input/arguments.js';
import { Rehearsal, type RehearsalTally } from '../../tools/rehearse/rehearsal.js';
import {
  changedStateJson,
  changedStateText,
  totalsJson,
  totalsText,
} from '../../tools/rehearse/rehearsal-report.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-parts.js';
import { setAction } from '../session.js';

interface RehearseCommandOptions {
  rate: number;
}

export function addRehearseCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('rehearse')
    .description("Compare a new model's states with the current ones.")
    .argument('<modelFiles...>', 'all files of the new model, as you would pass them to `start --model`')
    .option('--rate <events>', 'maximum events per second', parseCount, RATE)
    .addHelpText('after', EXAMPLES);
  setAction<RehearseCommandOptions, [string[]]>(command, parts, (session, options, files) =>
    rehearse(session, options, files, parts),
  );
}

/** Events per second. This takes about a fifth of the time of a node that has all partitions. */
const RATE = 20_000;

const EXAMPLES = `
Examples:
  $ ringfold rehearse ./my-model.ts
  $ ringfold rehearse ./my-model.ts --json
  $ ringfold rehearse ./my-model.ts --rate 100000

This command lists the states that differ and changes nothing. With --json it
prints one line for each of them, then a line with the totals.
Exit code 9: some states differ.
Exit code 1: the new model cannot fold some streams.`;

async function rehearse(
  session: Session,
  { rate }: RehearseCommandOptions,
  files: readonly string[],
  { loadModel, lowerPriority }: ProgramParts,
): Promise<ExitCode> {
  const { out, colours, callOptions } = session;
  const { json } = session.settings;
  lowerPriority();
  const model = await loadModel(files);
  const progress = startProgress(session, 'rehearse');
  try {
    return await session.withClient(async (client) => {
      const onProgress = ({ events, different }: RehearsalTally) =>
        progress.update(events, `${counted(events, 'event')}  ${different} differ`);
      const rehearsal = new Rehearsal({ client, callOptions, model, eventsPerSecond: rate, onProgress });
      const { tally } = rehearsal;
      for await (const changed of rehearsal.run()) {
        await out.line(json ? JSON.stringify(changedStateJson(changed)) : changedStateText(changed, colours));
      }
      await out.line(json ? JSON.stringify(totalsJson(tally)) : totalsText(tally, colours));
      return exitCodeOf(tally);
    });
  } finally {
    progress.stop();
  }
}

function exitCodeOf({ different, failing, gone }: RehearsalTally): ExitCode {
  if (failing > 0 || gone.size > 0) return EXIT.failed;
  return different > 0 ? EXIT.differs : EXIT.ok;
}
