import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, existsSync, openSync, readSync, writeSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { connect } from '../../src/client/index.js';
import { hasProgram } from '../support/not-tested.js';
import { finished, spawnRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const EMBEDDED = new URL('../../dist/embedded.js', import.meta.url);
const OTHER_PORTS = ['control', 'peer', 'gossip', 'metrics'].flatMap((port) => [
  `--${port}-listen`,
  '127.0.0.1:0',
]);

/** A named pipe that is full from the start. */
class FullPipe {
  readonly path: string;
  #descriptor: number | undefined;
  #text = '';

  constructor(directory: string) {
    this.path = join(directory, 'pipe');
    execFileSync('mkfifo', [this.path]);
    this.open();
    untilItWouldBlock(() => writeSync(this.#descriptor!, '\n'.repeat(4096)));
    onTestFinished(() => this.close());
  }

  /** Sends a command's output into the pipe. */
  get wrapper(): string[] {
    return ['sh', '-c', `exec "$@" >${this.path} 2>&1`, 'sh'];
  }

  open(): void {
    this.#descriptor = openSync(this.path, constants.O_RDWR | constants.O_NONBLOCK);
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Reads until the text has come, and returns all that was read. */
  async readUntil(text: string): Promise<string> {
    const buffer = Buffer.alloc(65_536);
    await waitUntil(() => {
      untilItWouldBlock(() => {
        this.#text += buffer.toString('latin1', 0, readSync(this.#descriptor!, buffer));
      });
      return this.#text.includes(text);
    }, `"${text}" is written`);
    return this.#text;
  }
}

function untilItWouldBlock(step: () => void): void {
  try {
    for (;;) step();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
  }
}

/** Starts a node. `served` resolves when it has answered an append and a lookup. */
async function startNode(wrapper: readonly string[], ...args: string[]) {
  const address = await freeAddress(8);
  const child = spawnRingfold(
    ['start', '--ephemeral', '--listen', address, ...OTHER_PORTS, ...args],
    wrapper,
    'pipe',
  );
  const ended = finished(child);
  const served = (async () => {
    await using client = connect({ address, deadlineMs: 60_000 });
    await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
    await client.get('ada');
  })();
  return { child, ended, served };
}

describe('a node whose output goes into a pipe', () => {
  it('serves and ends on SIGTERM while nobody reads', async () => {
    const { child, ended, served } = await startNode(new FullPipe(await temporaryDirectory()).wrapper);
    await served;
    child.kill('SIGTERM');
    expect(await ended).toMatchObject({ exitCode: 0, signal: null });
  });

  it('ends on SIGTERM while nobody reads its read log', async () => {
    const pipe = new FullPipe(await temporaryDirectory());
    const { child, ended, served } = await startNode([], '--read-log', pipe.path);
    await served;
    child.kill('SIGTERM');
    expect(await ended).toMatchObject({ exitCode: 0, signal: null });
  });

  it('logs again when its reader has gone and another has come', async () => {
    const directory = await temporaryDirectory();
    const pipe = new FullPipe(directory);
    // The shell opens the pipe, and waits for a line before it starts the node.
    const wrapper = [
      'sh',
      '-c',
      `exec >${pipe.path} 2>&1 && : >${directory}/open; read line; exec "$@"`,
      'sh',
    ];
    const { child, served } = await startNode(wrapper);
    await waitUntil(() => existsSync(join(directory, 'open')), 'the pipe is open');
    pipe.close();
    child.stdin!.write('\n');
    await served;
    pipe.open();
    child.kill('SIGTERM');
    await pipe.readUntil('no longer serving clients');
  });

  it('drops the oldest lines past the limit, and says how many when the reader is back', async () => {
    const directory = await temporaryDirectory();
    const [pipe, model, lineCount] = [new FullPipe(directory), join(directory, 'model.mjs'), 20_000];
    await writeFile(
      model,
      `import { defineAggregate, z } from 'ringfold/model';
       for (let at = 1; at <= ${lineCount}; at++) console.error(\`printed \${at} \`.padEnd(100, '.'));
       export const plain = defineAggregate({
         type: 'plain', stateVersion: 1, initial: {},
         events: { seen: { schema: z.strictObject({}), fold: (state) => state } },
       });`,
    );
    const { served } = await startNode(pipe.wrapper, '--model', model);
    await served;
    const text = await pipe.readUntil('serving operators');
    const { droppedLines } = JSON.parse(/\{.*"droppedLines".*/.exec(text)![0]);
    expect(droppedLines).toBeGreaterThan(lineCount / 3);
    expect(droppedLines + text.match(/printed \d+ /g)!.length).toBe(lineCount);
    expect(text).toContain(`printed ${lineCount} `);
  });
});

it.runIf(hasProgram('script'))(
  'a node serves and ends on SIGTERM while its terminal is stopped',
  async () => {
    const pidFile = join(await temporaryDirectory(), 'pid');
    // The shell waits for a line, which follows the Ctrl-S.
    const inTerminal = `exec script -qec "read line; echo \\$\\$ >${pidFile}; exec $*" /dev/null`;
    const { child, ended, served } = await startNode(['sh', '-c', inTerminal, 'sh']);
    child.stdin!.write('\u0013\n');
    await served;
    process.kill(Number(await readFile(pidFile, 'utf8')), 'SIGTERM');
    const { exitCode, stdout } = await ended;
    expect(stdout).not.toContain('serving clients');
    expect(exitCode).toBe(0);
  },
);

it.each([
  ['ends', ''],
  ['exits', 'process.exit(3)'],
  ['crashes', 'throw new Error()'],
])('the waiting lines of an embedded node arrive when its program %s', async (_how, ending) => {
  const pipe = new FullPipe(await temporaryDirectory());
  // The program empties the pipe itself, so that there is room only at its very end.
  const program = `
    import { openSync, readSync } from 'node:fs';
    import { startNode } from '${EMBEDDED}';
    const node = await startNode({ ephemeral: true, listen: '127.0.0.1:0' });
    await node.stop();
    readSync(openSync('${pipe.path}'), Buffer.alloc(2 ** 20));
    ${ending}`;
  const [shell, ...words] = [...pipe.wrapper, process.execPath, '--input-type=module', '-e', program];
  await finished(spawn(shell!, words));
  expect(await pipe.readUntil('no longer serving clients')).toContain('"serving clients');
});
