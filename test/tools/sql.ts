import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { connect, type NewEvent } from '../../src/client/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { type CommandLineOptions, run } from '../support/command-line.js';
import { startRealNode } from '../support/real-node.js';

/** Runs `ringfold sql` in this process, against a real node. */
export function sqlAt(address: string, token = '') {
  const command = (words: readonly string[], options: CommandLineOptions = {}) =>
    run(['sql', '--address', address, ...words], {
      connect,
      environment: { RINGFOLD_TOKEN: token },
      ...options,
    });
  /** Expects success, and returns each row as a list of values. */
  const rows = async (query: string, ...words: string[]): Promise<unknown[][]> => {
    const { exitCode, stdout, stderr } = await command([query, '--json', ...words]);
    expect(exitCode, stderr).toBe(0);
    return stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => Object.values(JSON.parse(line)));
  };
  return { command, rows };
}

/** A node and its client, which stop with the test. */
export async function startSqlNode(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, ...options });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  return { node, client, ...sqlAt(node.address) };
}

export function orderEvent(type: string, orderId: string, amountMinor: number, more: object = {}): NewEvent {
  const { currency = 'EUR', occurredAt, ...data } = more as { currency?: string; occurredAt?: string };
  const money = { amountMinor, currency };
  const fields = type.startsWith('order') ? { itemCount: 1, total: money } : { amount: money };
  return { type, occurredAt, data: { orderId, ...fields, ...data } };
}

/** The names of the files in the directory that contain the text. */
export async function filesWith(directory: string, text: string): Promise<string[]> {
  const names = await readdir(directory);
  const contents = await Promise.all(names.map((name) => readFile(join(directory, name))));
  return names.filter((_, at) => contents[at]!.includes(text));
}
