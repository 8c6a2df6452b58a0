import { isLoopback, PORT_MAX, parseHostPort } from '../lib/network/host-port.js';
import { type Config, flagOf, type OptionName } from './options.js';

/** Options that are valid alone, but not together. */
export interface Conflict {
  readonly option: OptionName;
  readonly message: string;
}

/** Two lost heartbeats must not cause an election. */
const HEARTBEATS_PER_ELECTION_TIMEOUT_MIN = 3;
/** The options whose default ports are the port of `listen` plus 1, 2, 3 and 4, in that order. */
const DERIVED = ['controlListen', 'peerListen', 'gossipListen', 'metricsListen'] as const;

export function conflictsOf(config: Config): Conflict[] {
  return [
    ...raftTiming(config),
    ...founding(config),
    ...ports(config),
    ...unlocking(config),
    ...engine(config),
    ...rollout(config),
    ...signIn(config),
  ];
}

function signIn(config: Config): Conflict[] {
  const needed = ['oidcIssuer', 'oidcClientId', 'consoleUrl'] as const;
  const given = ([...needed, 'oidcClientSecret', 'oidcTrustedDomain'] as const).find(
    (name) => config[name].length > 0,
  );
  const missing = needed.filter((name) => config[name].length === 0);
  if (given === undefined || missing.length === 0) return [];
  const message = `${flagOf(given)} also needs ${missing.map(flagOf).join(' and ')}. See docs/guides/sign-in.md`;
  return [{ option: given, message }];
}

/** Refuses the same files for both models. A file that was edited in place is no longer the previous model. */
function rollout({ model, previousModel }: Config): Conflict[] {
  if (model.length === 0 || model.join() !== previousModel.join()) return [];
  const message =
    '--previous-model names the same files as --model. Give it a copy of the model that the nodes ran so far';
  return [{ option: 'previousModel', message }];
}

/**
 * Refuses the embedded engine's options that would mislead the user together with `--postgres`. That engine's other
 * options are ignored.
 */
function engine({ postgres, ephemeral, join, gossipKey }: Config): Conflict[] {
  if (postgres === '') return [];
  const refused = (option: OptionName, why: string) => ({
    option,
    message: `${flagOf(option)} does not go with --postgres: ${why}. Leave one of them out`,
  });
  return [
    ...(ephemeral ? [refused('ephemeral', 'the database keeps the data')] : []),
    ...(join.length > 0 ? [refused('join', 'nodes find each other in the database')] : []),
    ...(gossipKey.length > 0 ? [refused('gossipKey', 'nodes share a key through the database')] : []),
  ];
}

function raftTiming({ electionTimeoutMs, heartbeatMs }: Config): Conflict[] {
  const leastMs = HEARTBEATS_PER_ELECTION_TIMEOUT_MIN * heartbeatMs;
  if (electionTimeoutMs >= leastMs) return [];
  const message =
    `--election-timeout-ms must be at least ${HEARTBEATS_PER_ELECTION_TIMEOUT_MIN} times --heartbeat-ms ` +
    `(${heartbeatMs}ms), so ${leastMs}ms or more, but is ${electionTimeoutMs}ms`;
  return [{ option: 'electionTimeoutMs', message }];
}

function unlocking({ unlock, controlListen, listen }: Config): Conflict[] {
  if (!unlock || isLoopback(parseHostPort(controlListen || listen)?.host ?? '')) return [];
  const message =
    '--unlock lets anybody use the control port. Keep that on this machine: --control-listen 127.0.0.1:7401';
  return [{ option: 'unlock', message }];
}

function founding({ bootstrap, join }: Config): Conflict[] {
  if (!bootstrap || join.length > 0) return [];
  const message =
    '--bootstrap needs --join: it creates a cluster together with the nodes named there. ' +
    'To create one with this node alone, leave out both';
  return [{ option: 'bootstrap', message }];
}

function ports(config: Config): Conflict[] {
  const port = parseHostPort(config.listen)?.port ?? 0;
  const beyond = DERIVED.filter((name, at) => config[name] === '' && port + at + 1 > PORT_MAX);
  if (beyond.length === 0) return [];
  const message =
    `--listen ${config.listen} leaves no port for ${beyond.map(flagOf).join(', ')}. ` +
    `Use a port up to ${PORT_MAX - DERIVED.length}, or set those options`;
  return [{ option: 'listen', message }];
}
