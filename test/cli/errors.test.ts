import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hintOf } from '../../src/cli/error-hints.js';
import { ERROR_CODES, type ErrorCode, RingfoldError } from '../../src/core/errors.js';
import { needsSecondStep } from '../../src/core/model/rollout.js';
import { EXIT, EXIT_MEANINGS, exitCodeOf } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { FakeClient } from '../support/fake-client.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const CODES = Object.keys(ERROR_CODES) as ErrorCode[];

describe('exit codes', () => {
  it.each(CODES)('%s has one that is not 0, and a hint or none on purpose', (code) => {
    expect(Object.values(EXIT)).toContain(exitCodeOf(code));
    expect(exitCodeOf(code)).not.toBe(0);
    expect(hintOf(new RingfoldError(code, ''), { command: 'get' })).toBeTypeOf('string');
  });

  it('that are one number mean one thing', () => {
    expect(new Set(Object.values(EXIT)).size).toBe(Object.keys(EXIT_MEANINGS).length);
  });
});

describe('an error', () => {
  const failing = (error: RingfoldError) => {
    const client = new FakeClient();
    client.refuse = () => error;
    return client;
  };
  const conflict = new RingfoldError('REVISION_CONFLICT', 'alice is at revision 4, not 3', {
    details: { actualRevision: 4 },
  });

  it('does not ask for a newer model if a segment has failed or a rollout is unfinished', () => {
    const segment = new RingfoldError('MODEL_OUTDATED', '', { details: { segment: 'low' } });
    expect(hintOf(segment, { command: 'segments' })).toBe('');
    const early = new RingfoldError('MODEL_OUTDATED', needsSecondStep('version 2'));
    expect(hintOf(early, { command: 'append' })).toContain('change-a-model.md');
  });

  it('tells what, the code, and what to do', async () => {
    const result = await run(['append', 'alice', 'tagged'], { client: failing(conflict) });
    expect(result).toMatchObject({ exitCode: 4, stdout: '' });
    expect(result.stderr).toBe(
      'error: alice is at revision 4, not 3 (REVISION_CONFLICT)\n' +
        'hint:  the customer has changed: check it with `ringfold get`, then append again\n',
    );
    expect(result.client.closed).toBe(true);
  });

  it('is one object on stderr with --json', async () => {
    const result = await run(['append', 'alice', 'tagged', '--json'], { client: failing(conflict) });
    expect(result).toMatchObject({ exitCode: 4, stdout: '' });
    expect(JSON.parse(result.stderr)).toEqual({
      error: {
        code: 'REVISION_CONFLICT',
        message: 'alice is at revision 4, not 3',
        hint: hintOf(conflict, { command: 'append' }),
        retryable: false,
        exitCode: 4,
        details: { actualRevision: 4 },
      },
    });
  });

  it.each([
    [['append', 'alice'], 'see `ringfold help append`'],
    [['--json', 'transfer-leader', 'x', 'y'], 'see `ringfold help transfer-leader`'],
    [['constructor'], 'see `ringfold --help`'],
    [['--nonsense'], 'see `ringfold --help`'],
  ])('of usage, %j, names the help of its command', async (words, hint) => {
    const { stderr } = await run([...words, '--json']);
    expect(JSON.parse(stderr).error).toMatchObject({ code: 'INVALID_ARGUMENT', hint });
  });

  it('tells how to name a customer whose id begins with a dash', async () => {
    const { stderr } = await run(['append', '-Kx91', 'tagged']);
    expect(stderr).toContain('put -- before it');
    const { client } = await run(['append', '--expected', 'any', '--', '-Kx91', 'tagged']);
    expect(client.log).toMatchObject([{ customerId: '-Kx91' }]);
    for (const option of ['--jsn', '-v'])
      expect((await run(['get', 'bo', option])).stderr).not.toContain('put --');
  });

  it('names the request that has timed out', async () => {
    const origin = { call: 'Append', node: '127.0.0.1:7400', requestId: 'f00d.7' };
    const client = failing(new RingfoldError('DEADLINE_EXCEEDED', 'no answer', { origin }));
    const text = await run(['append', 'alice', 'tagged'], { client });
    expect(text.stderr).toContain('call:  Append at 127.0.0.1:7400, request id f00d.7\n');
    const json = await run(['append', 'alice', 'tagged', '--json'], { client });
    expect(JSON.parse(json.stderr).error).toMatchObject(origin);
  });

  it('tells of a deadline without its unit', async () => {
    const client = failing(new RingfoldError('DEADLINE_EXCEEDED', 'no answer before the deadline'));
    const { stderr } = await run(['append', 'alice', 'tagged', '--deadline', '5'], { client });
    expect(stderr).toContain('hint:  --deadline was 5 ms; for seconds, write it like 5s\n');
  });

  it('does not send the owner of a newer store to another directory', async () => {
    const dataDir = await temporaryDirectory();
    await writeFile(join(dataDir, 'ringfold.json'), '{"format":99}');
    const error = await startRealNode({ ephemeral: false, dataDir }).catch((thrown) => thrown);
    expect(error.message).toContain('Use the version that wrote it');
    expect(hintOf(error, { command: 'start' })).toBe('');
  });

  it('shows a stack with --verbose or DEBUG only', async () => {
    const client = failing(new RingfoldError('INTERNAL', 'broken', { cause: new Error('the cause') }));
    const words = ['append', 'alice', 'tagged'];
    expect((await run(words, { client })).stderr).not.toContain('    at ');
    expect((await run([...words, '--verbose'], { client })).stderr).toMatch(
      / {4}at .*\ncaused by Error: the cause/s,
    );
    expect((await run(words, { client, environment: { DEBUG: '1' } })).stderr).toContain('    at ');
  });

  it('that is no RingfoldError is a bug, and says so', async () => {
    const client = new FakeClient();
    client.refuse = () => {
      throw new TypeError('x is undefined');
    };
    const result = await run(['append', 'alice', 'tagged'], { client });
    expect(result.exitCode).toBe(1);
    expect(result.stderr).toContain(
      'error: unexpected failure: x is undefined (INTERNAL)\nhint:  this is a bug',
    );
  });

  it('shows control characters instead of sending them to the terminal', async () => {
    const client = failing(new RingfoldError('INVALID_EVENT', 'bad \u001b[31mname\u202e'));
    const { stderr } = await run(['append', 'alice', 'tagged'], { client });
    expect(stderr).toContain('error: bad \\u001b[31mname\\u202e (INVALID_EVENT)');
  });

  it('is red on a terminal, unless colours are not wanted', async () => {
    const client = failing(conflict);
    const words = ['append', 'alice', 'tagged'];
    expect((await run(words, { client, columns: 80 })).stderr).toContain('\u001b[31merror:\u001b[39m');
    const plain = [
      await run([...words, '--no-color'], { client, columns: 80 }),
      await run(words, { client, columns: 80, environment: { NO_COLOR: '1' } }),
      await run(words, { client }),
    ];
    for (const result of plain) expect(result.stderr).toMatch(/^error: /);
  });
});

describe('a terminal of 80 columns', () => {
  const longest = (text: string) => Math.max(...text.split('\n').map((line) => line.length));

  it('has room for the help of every command', async () => {
    const help = (await run(['--help'], { columns: 80 })).stdout;
    const commands = [...help.matchAll(/^ {2}([a-z][a-z-]+) /gm)].map(([, name]) => name!);
    expect(commands).toContain('start');
    for (const command of commands) {
      const { stdout } = await run([command, '--help'], { columns: 80 });
      expect(stdout).toContain('Usage: ');
      expect(longest(stdout), command).toBeLessThanOrEqual(80);
    }
  });

  it('gets long errors in short lines, with commands whole', async () => {
    const client = new FakeClient();
    const advice = '`ringfold get alice --at-revision 7`';
    client.refuse = () => new RingfoldError('FOLD_FAILED', `${'words '.repeat(10)}${advice}\n\u001b[31m`);
    const words = ['append', 'alice', 'tagged', '--no-color'];
    const { stderr } = await run(words, { client, columns: 80 });
    expect(longest(stderr)).toBeLessThanOrEqual(80);
    expect(stderr).toContain(`\n       ${advice} (FOLD_FAILED)\n       \\u001b[31m\n`);
    // `grep` finds whole messages.
    expect((await run(words, { client })).stderr).toContain(`words ${advice}`);
  });
});

describe('the command line', () => {
  it.each([
    [['gett'], "error: unknown command 'gett' (INVALID_ARGUMENT)\n       (Did you mean get?)"],
    [['get'], "error: missing required argument 'customerId'"],
    [['get', 'alice', 'bob'], 'error: too many arguments'],
    [['get', 'alice', '--at-revision', '-1'], 'A revision is a whole number of at least 0.'],
    [['get', 'alice', '--at-time', '2026-01-31T10:00'], 'It must be a time like 2026-01-31'],
    [['get', 'alice', '--at-time', '2026-02-30'], 'It must be a time like 2026-01-31'],
    [['get', 'alice', '--at-time', '2026-01-31', '--at-revision', '1'], 'cannot be used with --'],
    [
      ['get', 'alice', '--deadline', 'soon'],
      "error: --deadline 'soon' is invalid. It must be a duration like",
    ],
    [['get', 'alice', '--deadline'], 'error: --deadline needs a value'],
    [['recover'], 'error: --data-dir is missing'],
    [['sql', 'select 1', '--csv', '--output', 'x.parquet'], 'cannot be used with --csv'],
    [['transfer-leader', 'x', 'y'], "error: partition 'x' is invalid. A partition is"],
    [['events', 'alice', '--limit', '0'], 'It must be a whole number of at least 1.'],
    [['append', 'alice', 'tagged', '--expected', 'nothing'], 'It must be any, no_stream, stream_exists, or'],
    [['append', 'alice', 'tagged', '--append-id', ''], 'It must have 1 to 255 bytes'],
    [['tail', '--checkpoint', 'x', '--from-beginning'], 'cannot be used with --'],
    [['import', 'x', '--format', 'xml'], 'Allowed choices are jsonl, json, csv, xlsx, cdnow.'],
  ])('%j is wrong', async (words, message) => {
    const result = await run(words);
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain(message);
    expect(result.stderr).not.toContain('error: error:');
  });

  it('without a command shows the help', async () => {
    const result = await run([]);
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain('Usage: ringfold');
  });

  it('has help with a sentence and examples for every command, and for all of it with the exit codes', async () => {
    const { exitCode, stdout } = await run(['--help']);
    expect(exitCode).toBe(0);
    for (const [name, code] of Object.entries(EXIT)) {
      expect(stdout).toContain(`${code} `.padEnd(5) + EXIT_MEANINGS[name as keyof typeof EXIT]);
    }
    const commands = [...stdout.matchAll(/^ {2}([a-z-]+) {2,}[A-Z]/gm)].map((match) => match[1]!);
    const names =
      'demo start cluster generate report append import identify link unlink identifiers values person get events why find customers segments totals projection sql mcp tail forward consumers export remove redact backup restore removals status access write-key rehearse schema upgrade drain undrain transfer-leader partitions replication-factor recover postgres help';
    expect(commands.join(' ')).toBe(names);
    expect(linesTooLong(stdout)).toEqual([]);
    for (const command of commands.slice(0, -1)) {
      const help = await run([command, '--help']);
      expect(help.exitCode).toBe(0);
      expect(help.stdout).toMatch(/\nExamples:\n {2}\$ ringfold /);
      expect(linesTooLong(help.stdout)).toEqual([]);
    }
  });

  it('hides from local commands how to find a node', async () => {
    expect((await run(['start', '--help'])).stdout).not.toContain('--address');
    expect((await run(['get', '--help'])).stdout).toContain('--address');
    const control = await run(['status', '--help']);
    expect(control.stdout).toContain('--control');
    expect(control.stdout).not.toContain('--address');
  });

  it('prints the version', async () => {
    expect(await run(['--version'])).toMatchObject({ exitCode: 0, stdout: '1.2.3\n' });
  });

  it.each([
    [{}, [], '127.0.0.1:7400'],
    [{ RINGFOLD_ADDRESS: 'node-1:7400' }, [], 'node-1:7400'],
    [{ RINGFOLD_ADDRESS: 'node-1:7400' }, ['--address', 'node-2:7400'], 'node-2:7400'],
  ])('with environment %j and %j talks to %s', async (environment, words, address) => {
    expect((await run(['get', 'alice', ...words], { environment })).address).toBe(address);
  });

  it('hands the deadline to every request', async () => {
    const { client } = await run(['get', 'alice', '--deadline', '1.5s']);
    expect(client.callOptions[0]).toMatchObject({ deadlineMs: 1500, signal: expect.any(AbortSignal) });
  });

  it('that is interrupted says so, with its exit code', async () => {
    const client = failingWithCancel();
    const result = await run(['append', 'alice', 'tagged'], { client, interrupted: AbortSignal.abort() });
    expect(result).toMatchObject({ exitCode: 130, stdout: '', stderr: 'interrupted\n' });
  });

  it('ends quietly when nobody reads its output', async () => {
    const outputFailed = AbortSignal.abort(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
    const cancelled = await run(['append', 'alice', 'tagged'], { client: failingWithCancel(), outputFailed });
    expect(cancelled).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await run(['get', 'alice'], { outputFailed })).toMatchObject({ exitCode: 0 });
  });

  it('fails when its output cannot be written', async () => {
    const outputFailed = AbortSignal.abort(Object.assign(new Error('write ENOSPC'), { code: 'ENOSPC' }));
    const result = await run(['get', 'alice'], { outputFailed });
    expect(result.exitCode).toBe(6);
    expect(result.stderr).toContain('the output cannot be written: the disk is full');
  });
});

function failingWithCancel(): FakeClient {
  const client = new FakeClient();
  client.refuse = () => new RingfoldError('CANCELLED', 'the call was cancelled by its signal');
  return client;
}

/** Those that a terminal of 80 columns breaks in the middle of a word. */
function linesTooLong(text: string): string[] {
  return text.split('\n').filter((line) => line.length > 80);
}
