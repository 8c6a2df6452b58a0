import { once } from 'node:events';
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { FastifyReply } from 'fastify';
import type { CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { onAbort } from '../../lib/async/on-abort.js';
import { callerCancelled } from '../../ports/call-checks.js';
import type { Cancel } from '../../ports/clock.js';
import type { HttpEnvironment } from './environment.js';
import { jsonParts } from './json-text.js';
import { KEEP_ALIVE_INTERVAL_MS } from './limits.js';
import type { Call } from './operation.js';
import { problemOf } from './problem.js';

export type EventMessage = readonly Uint8Array[];

/** One Server-Sent Event. Its JSON has no line ends, so a customer's text cannot begin another field. */
export function eventMessage({
  id,
  name,
  value,
}: {
  id?: string;
  name?: string;
  value: object;
}): EventMessage {
  const nameLine = name === undefined ? '' : `event: ${name}\n`;
  const idLine = id === undefined ? '' : `id: ${id}\n`;
  return jsonParts(`${nameLine}data: `, value, `\n${idLine}\n`);
}

/**
 * Sends messages no faster than the caller reads them, until they end, the caller leaves or loses its rights, or the port
 * closes. A failure before the first message is thrown and gets a status; a later one is the last message.
 */
export async function sendEventStream(
  environment: HttpEnvironment,
  { reply, context, credentials, monitored }: Call,
  open: (context: CallContext) => AsyncIterable<EventMessage>,
): Promise<void> {
  const { gate, openCalls, logger } = environment;
  const ending = new AbortController();
  const { signal } = ending;
  const end = (reason: RingfoldError) => ending.abort(reason);
  const leave = () => end(callerCancelled());
  const stops = [gate.watch(credentials, end), openCalls.add(end), keepAlive(environment, reply)];
  onAbort(context.signal, leave);
  if (context.signal?.aborted) leave();
  try {
    for await (const message of open({ ...context, signal })) {
      signal.throwIfAborted();
      monitored?.respond();
      for (const part of message) begun(reply).write(part);
      if (reply.raw.writableNeedDrain) await drained(environment, reply.raw, signal);
    }
    signal.throwIfAborted();
    begun(reply).end();
  } catch (thrown) {
    const reason: unknown = signal.aborted ? signal.reason : thrown;
    if (!reply.raw.headersSent) throw reason;
    if (reply.raw.writableNeedDrain) reply.raw.destroy();
    else reply.raw.end(Buffer.concat(eventMessage({ name: 'problem', value: problemOf(reason, logger) })));
  } finally {
    context.signal?.removeEventListener('abort', leave);
    for (const stop of stops) stop();
  }
}

function begun(reply: FastifyReply): ServerResponse {
  if (reply.raw.headersSent) return reply.raw;
  // The second header keeps nginx from holding messages back.
  reply.headers({ 'content-type': 'text/event-stream; charset=utf-8', 'x-accel-buffering': 'no' }).hijack();
  return reply.raw.writeHead(200, reply.getHeaders() as OutgoingHttpHeaders);
}

async function drained(
  { clock, limits }: HttpEnvironment,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const cancel = clock.schedule(limits.idleMsMax, () => response.req.socket.destroy());
  await once(response, 'drain', { signal }).finally(cancel);
}

function keepAlive({ clock }: HttpEnvironment, reply: FastifyReply): Cancel {
  const beat = () => {
    if (!reply.raw.writableNeedDrain) begun(reply).write(':\n\n');
    cancel = clock.schedule(KEEP_ALIVE_INTERVAL_MS, beat);
  };
  let cancel = clock.schedule(KEEP_ALIVE_INTERVAL_MS, beat);
  return () => cancel();
}
