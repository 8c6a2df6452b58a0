import type { Command } from 'commander';
import type { AdminClient } from '../client/admin-types.js';
import type { CallOptions } from '../client/types.js';
import { formatHostPort, parseHostPort, portAfter } from '../lib/network/host-port.js';
import type { Session } from '../tools/terminal/session.js';
import type { ProgramParts } from './program-dependencies.js';

export const DEFAULT_CONTROL = '127.0.0.1:7401';
const CONTROL_VARIABLE = 'RINGFOLD_CONTROL';

export interface ControlOptions {
  control?: string;
}

/** For commands that talk to the control port of a node. */
export function addControlOption(command: Command): Command {
  return command.option(
    '--control <host:port>',
    `control port of any node, or several with commas (default: the port after the client port; env: ${CONTROL_VARIABLE})`,
  );
}

/** Returns the control ports' addresses, with commas. By default, each is the port after a client address. */
function controlAddress({ terminal, settings }: Session, { control }: ControlOptions): string {
  const given = control ?? (terminal.environment[CONTROL_VARIABLE] || undefined);
  return given ?? settings.address.split(',').map(controlAddressAfter).join(',');
}

/** Keeps a text that is no address, so that connecting refuses it by name. */
function controlAddressAfter(address: string): string {
  const client = parseHostPort(address);
  return client === undefined ? address : formatHostPort(portAfter(client, 1));
}

/** Runs `work` with a connection to a control port, and closes it afterwards. */
export async function withAdmin<Result>(
  session: Session,
  { connectAdmin }: ProgramParts,
  options: ControlOptions,
  work: (admin: AdminClient) => Promise<Result>,
): Promise<Result> {
  const admin = await connectAdmin(await session.connectOptions(controlAddress(session, options)));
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
