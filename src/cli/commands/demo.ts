import { once } from 'node:events';
import type { Command } from 'commander';
import { loadConfig } from '../../config.js';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort, type HostPort, parseHostPort, portAfter } from '../../lib/network/host-port.js';
import { printable } from '../../lib/text/printable.js';
import { ANA } from '../../tools/demo/history.js';
import { PROJECTIONS } from '../../tools/demo/shop.js';
import { type OpenShop, startDemoShop } from '../../tools/demo/start-demo-shop.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { commandPrefix } from '../output/command-prefix.js';
import { nodeJson } from '../output/node-banner.js';
import { shellCommand } from '../output/shell-command.js';
import type { ProgramParts, RunningNode } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { DEFAULT_ADDRESS } from '../settings.js';

export function addDemoCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('demo')
    .description('Run a sample shop in memory, to try Ringfold.')
    .addHelpText('after', DETAILS);
  setAction(command, parts, (session) => runDemo(session, parts));
}

const PERSON_COUNT = 2500;
/** A node's seven ports, and the tracking port. */
const PORT_COUNT = 8;
/**
 * The demo's calls get a long deadline, because the first order waits for an index, which a busy machine builds slowly.
 */
const DEADLINE_MS = 120_000;

const DETAILS = `
Examples:
  $ ringfold demo

The shop has ${PERSON_COUNT.toLocaleString('en')} persons, and gets new visits and orders while it runs.
The visits end after eight hours, or earlier if the node refuses one.
It uses the ports of \`ringfold start\` if they are free, and others if not.
It ignores the node's environment variables, and writes no file.
Running clients and forwarders that have used another cluster refuse it.`;

async function runDemo(session: Session, parts: ProgramParts): Promise<ExitCode> {
  const { settings, notes, out, stopped } = session;
  if (!settings.json) await notes.line('Filling a shop with sample customers…');
  const node = await startInMemory(parts);
  const client = await parts.connect({ address: node.address, discover: false, deadlineMs: DEADLINE_MS });
  const admin = await parts.connectAdmin({ address: node.controlAddress, deadlineMs: DEADLINE_MS });
  const ended = new AbortController();
  try {
    const trackingUrl = node.trackingUrl!;
    const shop = await startDemoShop({ client, admin, trackingUrl }, PERSON_COUNT, { signal: stopped });
    await out.line(settings.json ? nodeJson(node) : welcome(session, node));
    void visit(session, shop, AbortSignal.any([stopped, ended.signal]));
    await Promise.race([node.stopped, stopped.aborted || once(stopped, 'abort')]);
    return EXIT.ok;
  } finally {
    ended.abort();
    await Promise.all([client.close(), admin.close()]);
    await node.stop();
  }
}

/** Prefers the usual ports, where commands and examples find the node without an address. */
async function startInMemory({ startNode, areFree }: ProgramParts): Promise<RunningNode> {
  const start = (place: HostPort) => {
    const trackingListen = formatHostPort(portAfter(place, PORT_COUNT - 1));
    const flags = { ephemeral: true, listen: formatHostPort(place), trackingListen, logLevel: 'error' };
    // Ignore the environment, which may name the data directory, database or cluster of a real node.
    return startNode({ ...loadConfig({ flags, environment: {} }), aggregates: PROJECTIONS });
  };
  const usual = parseHostPort(DEFAULT_ADDRESS)!;
  try {
    // Check the ports first. Some systems let the demo bind 127.0.0.1 while a real node listens on all addresses, and
    // the demo would then get that node's calls.
    if (await areFree(usual, PORT_COUNT)) return await start(usual);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'ADDRESS_IN_USE') throw thrown;
  }
  return await start({ ...usual, port: 0 });
}

/**
 * Sends simulated visits to the shop. The user may revoke the write key or grant an account. That ends the visits, but
 * not the demo.
 */
async function visit({ notes }: Session, shop: OpenShop, signal: AbortSignal): Promise<void> {
  const reason = await shop.keepVisiting(signal).then(
    () => 'the shop has had all its visits',
    (thrown) => printable(RingfoldError.from(thrown).message),
  );
  if (signal.aborted) return;
  await notes.prose(`No more visits will come: ${reason}. The node goes on.`).catch(() => undefined);
}

const SUGGESTIONS: readonly [purpose: string, words: readonly string[]][] = [
  [
    'A guest, a device and a user are one person:',
    ['person', `email=${ANA.email}`, '--segments', '--orders', '3'],
  ],
  ['Why she counts as a lapsed buyer:', ['segments', 'why', 'lapsed', ANA.customerId]],
  [
    'Persons enter segments, some only because time passes:',
    ['tail', '--aggregate', '$segments', '--type', 'entered', '--limit', '3'],
  ],
];

function welcome({ colours, terminal, settings }: Session, node: RunningNode): string {
  const { bold, cyan, dim } = colours;
  const isUsual = node.address === DEFAULT_ADDRESS && settings.address === DEFAULT_ADDRESS;
  const address = isUsual ? [] : ['--address', node.address];
  const commands = SUGGESTIONS.flatMap(([purpose, words]) => [
    dim(`  # ${purpose}`),
    `  ${shellCommand(commandPrefix(terminal), [...words, ...address])}`,
  ]);
  return [
    `${bold('The demo is ready.')} A tea shop has ${PERSON_COUNT.toLocaleString('en')} persons, and new visits keep coming.`,
    '',
    `Open the console: ${cyan(node.controlHttpUrl!)}`,
    '',
    'Try, in another terminal:',
    ...commands,
    '',
    'Everything is in memory. Ctrl-C stops the demo, and deletes its data.',
  ].join('\n');
}
