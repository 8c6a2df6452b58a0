import { type Config, publishedAddressOf } from '../../config.js';
import { shortId } from '../../core/short-id.js';
import {
  formatHostPort,
  type HostPort,
  isLoopback,
  LISTEN_ON_ALL,
  PORT_MAX,
  parseHostPort,
} from '../../lib/network/host-port.js';
import { printable } from '../../lib/text/printable.js';
import type { Session } from '../../tools/terminal/session.js';
import { DEFAULT_CONTROL } from '../control-session.js';
import type { ProgramParts, RunningNode } from '../program-dependencies.js';
import { DEFAULT_ADDRESS } from '../settings.js';
import { commandPrefix } from './command-prefix.js';
import { shellCommand, shellWord } from './shell-command.js';

/** The distance between the client ports of two nodes on one machine. Each node uses seven ports in a row. */
export const PORTS_APART = 10;
/**
 * The ports that a node must have: for clients, operators, peers, gossip and monitoring. Its two HTTP ports are
 * optional.
 */
export const PORTS_OF_A_NODE = 5;
/** How many port ranges are tried for another node. */
export const PORT_RANGES_TRIED_MAX = 9;

/** One line of JSON with the addresses of a node that has just started. */
export function nodeJson(node: RunningNode): string {
  const { address, controlAddress, peerAddress, gossipAddress, metricsAddress } = node;
  const { nodeId, clusterId, dataDirectory, partitionCount, quarantined } = node;
  return JSON.stringify({
    address,
    controlAddress,
    peerAddress,
    gossipAddress,
    metricsAddress,
    httpUrl: node.httpUrl,
    controlHttpUrl: node.controlHttpUrl,
    trackingUrl: node.trackingUrl,
    nodeId,
    clusterId: clusterId || null,
    dataDirectory: dataDirectory ?? null,
    // A node that is still joining does not know the cluster's count.
    partitionCount: clusterId === '' ? null : partitionCount,
    database: node.database,
    quarantined,
    pid: process.pid,
  });
}

/** The node's addresses as text, with commands to try. */
export function nodeText(
  session: Session,
  node: RunningNode,
  config: Config,
  another: HostPort | undefined,
): string {
  const { bold, yellow } = session.colours;
  const wait =
    node.clusterId === ''
      ? `${yellow('still joining')} its cluster`
      : node.isModelUnconfirmed && `${yellow('waits')} until a majority has confirmed its model`;
  const heading = wait ? `${bold('Ringfold is running')} and ${wait}.` : bold('Ringfold is ready.');
  return `${heading}\n${details(session, node, config)}\n\n${suggestions(session, node, another, config)}`;
}

/** Returns the address at which a user reaches a port. @param anyHost replaces a host such as 0.0.0.0 */
function usableAddress(config: Config, bound: string, anyHost = config.advertise): string {
  const { host, port } = parseHostPort(bound)!;
  const direct = LISTEN_ON_ALL.includes(host)
    ? formatHostPort({ host: anyHost || '127.0.0.1', port })
    : bound;
  return publishedAddressOf(config, bound) ?? direct;
}

function details({ colours }: Session, node: RunningNode, config: Config): string {
  const { join, model } = config;
  const shown = (text: string) =>
    colours.cyan(text.replace(/[^/]+:\d+/, (bound) => usableAddress(config, bound)));
  const isMember = node.clusterId !== '';
  const consoleUrl = node.controlHttpUrl ?? node.httpUrl;
  const lines = [
    ['node', shortId(node.nodeId)],
    ['clients', shown(node.address)],
    ['operators', shown(node.controlAddress)],
    ...(node.httpUrl === undefined ? [] : [['HTTP API', shown(node.httpUrl)]]),
    ...(consoleUrl === undefined ? [] : [['console', shown(consoleUrl)]]),
    ...(node.trackingUrl === undefined ? [] : [['tracking', shown(node.trackingUrl)]]),
    ['monitoring', shown(`http://${node.metricsAddress}/metrics`)],
    ...(node.database === undefined
      ? [
          ['gossip', `${shown(node.gossipAddress)} (UDP)`],
          ['data', node.dataDirectory ?? 'in memory, lost when the node stops'],
        ]
      : [['data', `PostgreSQL at ${printable(node.database)}`]]),
    ['model', printable(`${model.join(', ') || 'built-in'} (${node.aggregateTypes.join(', ')})`)],
    ...(isMember
      ? [['partitions', String(node.partitionCount)]]
      : join.map((seed, at) => [at === 0 ? 'joins' : '', printable(seed)])),
  ];
  return lines.map(([what, value]) => `  ${what!.padEnd(12)}${value}`).join('\n');
}

function suggestions(
  { terminal }: Session,
  node: RunningNode,
  place: HostPort | undefined,
  config: Config,
): string {
  const tls = tlsWords(config);
  const target = (flag: string, bound: string, byDefault: string) => {
    // Loopback works without an account, also behind NAT. But a certificate names the advertised host.
    const address = usableAddress(config, bound, tls && config.advertise);
    return (address === byDefault ? '' : ` ${flag} ${shellWord(address)}`) + tls;
  };
  const at = target('--address', node.address, DEFAULT_ADDRESS);
  const control = target('--control', node.controlAddress, DEFAULT_CONTROL);
  const ringfold = commandPrefix(terminal);
  // Until it has joined, a node serves nobody, and others cannot join through it.
  if (node.clusterId === '') return `To see when it has joined:\n  ${ringfold} status${control}`;
  const lines = [
    'Try, in another terminal:',
    `  ${ringfold} append alice tagged '{"tag":"vip"}'${at}`,
    `  ${ringfold} get alice${at}`,
    `  ${ringfold} tail --from-beginning${at}`,
    `  ${ringfold} status${control}`,
  ];
  if (place !== undefined)
    lines.push(
      '',
      'To add a node on this machine:',
      `  ${shellCommand(ringfold, anotherNode(node, place, config))}`,
    );
  else if (node.database !== undefined)
    lines.push('', 'To add a node, start it with the same database and another --listen address.');
  return lines.join('\n');
}

/**
 * TLS options for a command on this machine. The node's own files work if its certificate is self-signed or signed by
 * --tls-ca.
 */
function tlsWords({ tlsCert, tlsKey, tlsCa }: Pick<Config, 'tlsCert' | 'tlsKey' | 'tlsCa'>): string {
  if (tlsCert === '') return '';
  if (tlsCa === '') return ` --ca ${shellWord(tlsCert)}`;
  return ` --ca ${shellWord(tlsCa)} --cert ${shellWord(tlsCert)} --key ${shellWord(tlsKey)}`;
}

/**
 * Finds free ports for another node. The nearest ones may be taken: a restarted node already has neighbours.
 * @returns undefined if there are none, if another node would need keys, or if this node has no data directory
 */
export async function placeForAnother(
  { address, dataDirectory }: RunningNode,
  { gossipKey, tlsCert }: Pick<Config, 'gossipKey' | 'tlsCert'>,
  areFree: ProgramParts['areFree'],
): Promise<HostPort | undefined> {
  const { host, port: own } = parseHostPort(address)!;
  const needsKeys = gossipKey.length > 0 || tlsCert !== '';
  if (dataDirectory === undefined || !isLoopback(host) || needsKeys) return undefined;
  for (let step = 1; step <= PORT_RANGES_TRIED_MAX; step++) {
    const port = own + step * PORTS_APART;
    if (port + PORTS_APART > PORT_MAX) return undefined;
    if (await areFree({ host, port }, PORTS_OF_A_NODE)) return { host, port };
  }
  return undefined;
}

/**
 * The arguments that start another node. They repeat the model, because nodes with different models refuse each other's
 * events.
 */
function anotherNode(
  { gossipAddress, dataDirectory }: RunningNode,
  place: HostPort,
  { model, previousModel }: Pick<Config, 'model' | 'previousModel'>,
): string[] {
  const own = ['--data-dir', `${dataDirectory}-${place.port}`, '--listen', formatHostPort(place)];
  return [
    'start',
    ...own,
    '--join',
    gossipAddress,
    ...model.flatMap((file) => ['--model', file]),
    ...previousModel.flatMap((file) => ['--previous-model', file]),
  ];
}
