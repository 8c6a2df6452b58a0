import { connect as connectSocket } from 'node:net';
import type { ConnectOptions } from '../client/types.js';
import { RingfoldError } from '../core/errors.js';
import { formatHostPort, type HostPort, parseHostPort } from '../lib/network/host-port.js';

/** How long the probe waits. A silent server may just be far away, so the command then goes on to the real call. */
const ANSWER_MS_MAX = 1000;
/** The first bytes of every gRPC connection. */
const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

type Answer = 'node' | 'refused' | 'web' | 'unknown';

const NO_NODE: Partial<Record<Answer, string>> = {
  refused: 'no node is running there (the connection was refused)',
  web: 'a web server answers there, such as that of a node for monitoring; clients and operators have other ports',
};

/**
 * Makes `connect` fail at once if the connection is refused, or if a monitoring port answers. A client normally waits
 * for a node to come back, which suits a service. At a shell, a wrong address or a stopped node is far more likely.
 *
 * The option `address` is what the user typed, so it may list several addresses with commas between them.
 */
export function connectOrFailFast<Connected>(
  connect: (options: ConnectOptions) => Connected | Promise<Connected>,
): (options: ConnectOptions) => Promise<Connected> {
  return async (options) => {
    const { address, ...others } = options;
    if (address === undefined) return await connect(options);
    const typed = address.split(',');
    const best = await bestAddress(typed, options);
    if (typed.length === 1) return await connect(options);
    // A client of the control port uses only its first address.
    return await connect({ ...others, addresses: [...new Set([best, ...typed])] });
  };
}

/**
 * Returns the first address at which a node answers, or else the first at which one may be.
 * @throws UNAVAILABLE if there is certainly no node at any. The client explains other failures better.
 */
async function bestAddress(
  addresses: readonly string[],
  { tls, deadlineMs }: ConnectOptions,
): Promise<string> {
  const failures: { where: string; why: string }[] = [];
  let possible: string | undefined;
  for (const address of addresses) {
    const target = parseHostPort(address);
    // The client refuses these. A token before the host must not be sent to a name server.
    if (target === undefined || address.includes('@')) return address;
    const answer = await answerOf(target, { isPlain: tls === undefined, waitMs: deadlineMs });
    if (answer === 'node') return address;
    const why = NO_NODE[answer];
    if (why === undefined) possible ??= address;
    else failures.push({ where: formatHostPort(target), why });
  }
  if (possible !== undefined) return possible;
  throw new RingfoldError('UNAVAILABLE', failures.map(({ where, why }) => `${where}: ${why}`).join('; '), {
    details: { address: failures.map(({ where }) => where).join(',') },
  });
}

/**
 * Whether `portCount` ports in a row are free. It connects to them instead of binding them, because another node may be
 * starting there.
 */
export async function areFree({ host, port }: HostPort, portCount: number): Promise<boolean> {
  for (let offset = 0; offset < portCount; offset++)
    if ((await answerOf({ host, port: port + offset }, { isPlain: false })) !== 'refused') return false;
  return true;
}

function answerOf(
  { host, port }: HostPort,
  { isPlain, waitMs = ANSWER_MS_MAX }: { isPlain: boolean; waitMs?: number | undefined },
): Promise<Answer> {
  return new Promise((resolve) => {
    const socket = connectSocket({ host, port, timeout: Math.min(waitMs, ANSWER_MS_MAX) });
    const end = (answer: Answer) => {
      socket.destroy();
      resolve(answer);
    };
    // A node answers the preface or hangs up. An HTTP/1 server answers with an HTTP/1 error.
    socket.once('connect', () => (isPlain ? socket.write(HTTP2_PREFACE) : end('node')));
    socket.once('data', (bytes) => end(bytes.toString('latin1').startsWith('HTTP/1') ? 'web' : 'node'));
    socket.once('timeout', () => end('unknown'));
    socket.once('close', () => end('unknown'));
    // For a name with several addresses, the error comes after all have failed.
    socket.once('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'refused' : 'unknown'),
    );
  });
}
