import type { Command } from 'commander';
import type { AdminClient } from '../client/admin-types.js';
import type { CallOptions } from '../client/types.js';
import { formatHostPort, parseHostPort, portAfter } from '../lib/network/host-port.js';
import type { Session } from '../tools/terminal/session.js';
import type { ProgramParts } from './program-dependencies.js';
import { DEFAULT_ADDRESS } from './settings.js';

export const DEFAULT_CONTROL = '127.0.0.1:7401';
const CONTROL_VARIABLE = 'RINGFOLD_CONTROL';

export interface ControlOptions {
  control?: string;
}

/** For commands that talk to the control port of a node. */
export function addControlOption(command: Command): Command {
  return command.option(
    '--control <host:port>',
    `control port of any node, or several with commas (default: ${DEFAULT_CONTROL}; env: ${CONTROL_VARIABLE})`,
  );
}

/**
 * Returns the control ports' addresses, with commas. If only `--address` was typed, it takes the port after each, because
 * the default control port may belong to another cluster.
 */
async function controlAddress(
  { terminal, settings, notes }: Session,
  { control }: ControlOptions,
): Promise<string> {
  const given = control ?? (terminal.environment[CONTROL_VARIABLE] || undefined);
  if (given !== undefined) return given;
  if (settings.address === DEFAULT_ADDRESS) return DEFAULT_CONTROL;
  const clients = settings.address.split(',').map((address) => parseHostPort(address));
  if (settings.isAddressTyped && clients.every((client) => client !== undefined))
    return clients.map((client) => formatHostPort(portAfter(client, 1))).join(',');
  if (!settings.json)
    await notes.prose(`asking ${DEFAULT_CONTROL}; for another node, set --control or ${CONTROL_VARIABLE}`);
  return DEFAULT_CONTROL;
}

/** Runs `work` with a connection to a control port, and closes it afterwards. */
export async function withAdmin<Result>(
  session: Session,
  { connectAdmin }: ProgramParts,
  options: ControlOptions,
  work: (admin: AdminClient) => Promise<Result>,
): Promise<Result> {
  const admin = await connectAdmin(await session.connectOptions(await controlAddress(session, options)));
  try {
    return await work(admin);
  } finally {
    await admin.close();
  }
}

/** Options with a short default deadline, for a call that a running node answers at once. `--deadline` overrides it. */
export function quickCall(
  { callOptions }: Session,
  deadlineMs: number,
): CallOptions & { deadlineMs: number } {
  return { deadlineMs, ...callOptions };
}
