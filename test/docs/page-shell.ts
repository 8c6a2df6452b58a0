import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { NEWEST_PYTHON } from '../clients/python.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { ROOT } from './markdown.js';

/** Only a command that hangs should reach it. It is below the test's timeout, so that the failure names the command. */
const COMMAND_TIMEOUT_MS = 120_000;
const LOG_LINES_SHOWN = 20;
/** Bash is the first process of its namespace, so the kernel ends all others with it. */
const UNSHARE = ['--net', '--pid', '--mount-proc', '--fork', '--kill-child'];

export interface Outcome {
  succeeded: boolean;
  /** Standard output and standard error, as a terminal shows them. */
  output: string;
}

/** The bash session in which a page runs, without a network. session.sh has its functions. It ends with the test. */
export class PageShell {
  /** The working directory after the last command. */
  directory = '';
  private readonly state: string;
  private readonly bash: ChildProcessWithoutNullStreams;
  private readonly replies: AsyncIterator<string>;
  private scriptCount = 0;

  static async open(): Promise<PageShell> {
    const shell = new PageShell(await temporaryDirectory());
    // No file may be open for writing while the root becomes read-only, so this output is not redirected.
    const errors = text(shell.bash.stderr);
    shell.bash.stdin.write(`source ${quoted(join(ROOT, 'test/docs/session.sh'))}; isolate\n`);
    if (!(await shell.run('')).succeeded) throw new Error(`the page's shell did not start: ${await errors}`);
    return shell;
  }

  private constructor(sandbox: string) {
    this.state = join(sandbox, 'state');
    for (const name of ['state', 'home', 'tmp']) mkdirSync(join(sandbox, name));
    const env = {
      PATH: process.env.PATH,
      LANG: 'C.UTF-8',
      HOME: join(sandbox, 'home'),
      TMPDIR: join(sandbox, 'tmp'),
      CLONE: ROOT,
      NEWEST_PYTHON,
      SANDBOX: sandbox,
      STATE: this.state,
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
      // Installing the clone would build it again, under the other tests that run from it.
      npm_config_ignore_scripts: 'true',
    };
    this.bash = spawn('unshare', [...UNSHARE, 'bash', '--norc'], { env });
    this.replies = createInterface(this.bash.stdout)[Symbol.asyncIterator]();
    const closed = once(this.bash, 'close');
    onTestFinished(async () => {
      this.bash.kill('SIGKILL');
      await closed;
    });
  }

  /** Runs commands that begin at a line of the page. The first one that fails ends the session. */
  run(commands: string, line = 1): Promise<Outcome> {
    return this.send(`source ${this.script(commands, line)}`);
  }

  /** Runs a command that may fail. The session continues. */
  attempt(command: string, line: number): Promise<Outcome> {
    return this.send(`source ${this.script(command, line)} && true`);
  }

  /** Starts a job in place of the one with that name, and returns when its output matches `until`. */
  start(name: string, until: string, commands: string, line: number): Promise<Outcome> {
    return this.send(
      `start_background ${quoted(name)} ${quoted(until)} source ${this.script(commands, line)}`,
    );
  }

  /** The commands that failed, and the last output of each background job. */
  diagnosis(): string {
    const logs = readdirSync(this.state)
      .filter((file) => file.endsWith('.log'))
      .map((file) => `--- ${file}\n${this.read(file).split('\n').slice(-LOG_LINES_SHOWN).join('\n')}`);
    return [this.read('failed'), ...logs].join('\n');
  }

  /** Empty lines in front make bash report the line numbers of the page. */
  private script(commands: string, line: number): string {
    const directory = join(this.state, String(this.scriptCount++));
    mkdirSync(directory);
    writeFileSync(join(directory, 'page'), '\n'.repeat(line - 1) + commands);
    return quoted(join(directory, 'page'));
  }

  private async send(command: string): Promise<Outcome> {
    for (const file of ['output', 'failed']) rmSync(join(this.state, file), { force: true });
    this.bash.stdin.write(`{ ${command}; } </dev/null >"$STATE/output" 2>&1; echo "$? $PWD"\n`);
    const timer = setTimeout(() => this.bash.kill('SIGKILL'), COMMAND_TIMEOUT_MS);
    const reply = await this.replies.next();
    clearTimeout(timer);
    const output = this.read('output');
    if (this.bash.killed)
      return { succeeded: false, output: `${output}\n(no end after ${COMMAND_TIMEOUT_MS} ms)` };
    if (reply.done) return { succeeded: false, output };
    this.directory = reply.value.slice(reply.value.indexOf(' ') + 1);
    return { succeeded: reply.value.startsWith('0 '), output };
  }

  private read(file: string): string {
    const path = join(this.state, file);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }
}

export function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
