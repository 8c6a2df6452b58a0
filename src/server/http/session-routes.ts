/** Signing in to the console, and out (docs/reference/sign-in.md). Callers of these routes are not yet admitted. */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { RingfoldError } from '../../core/errors.js';
import type { IdentityProvider } from '../../ports/identity-provider.js';
import type { Logger } from '../../ports/logger.js';
import type { NodeSessions } from '../../service/access/node-sessions.js';
import type { HttpEnvironment } from './environment.js';
import { RefusalLog } from './refusal-log.js';
import { readJson } from './request-input.js';
import { httpRequestOf } from './routed-request.js';
import { addSignIn, ConsoleCookie, checkFromConsole } from './session-cookies.js';

/** Size of the address with which a browser returns from the provider. Past this limit, the answer has status 413. */
const RETURN_ADDRESS_BYTES_MAX = 16 * 1024;
const PAGE = z.strictObject({ page: z.url() });
const FROM_CONSOLE = { onRequest: async (request: FastifyRequest) => checkFromConsole(request) };

export function serveSessions(
  app: FastifyInstance,
  { sessions, identityProvider, logger }: HttpEnvironment,
): void {
  if (sessions === undefined) return;
  app.post('/v1/session', FROM_CONSOLE, async ({ headers }, reply) => {
    const session = await sessions.startWithToken(headers.authorization ?? '');
    new ConsoleCookie('session', sessions.clusterId).set(reply, session);
    return reply.code(204).send();
  });
  app.delete('/v1/session', FROM_CONSOLE, async (request, reply) => {
    const cookie = new ConsoleCookie('session', sessions.clusterId);
    // Delete the browser's cookie even if the cluster cannot record the end of the session.
    await sessions.end(cookie.read(request) ?? '').catch((thrown) => {
      const { message } = RingfoldError.from(thrown);
      logger.warn({}, `a browser has signed out, but a copy of its cookie may still work: ${message}`);
    });
    cookie.delete(reply);
    return reply.code(204).send();
  });
  app.get('/v1/sign-in', async () => ({ provider: identityProvider?.name }));
  if (identityProvider !== undefined) serveProvider(app, sessions, identityProvider, logger);
}

function serveProvider(
  app: FastifyInstance,
  sessions: NodeSessions,
  provider: IdentityProvider,
  logger: Logger,
): void {
  const log = new RefusalLog(logger);
  app.post('/v1/sign-in/begin', FROM_CONSOLE, async (request, reply) => {
    const page = await pageOf(request);
    const { url, state, secret } = await log.watch(async () => {
      await sessions.prepare();
      return await provider.begin(page, sessions.needsGroups);
    });
    addSignIn(reply, sessions.clusterId, state, secret);
    return { url };
  });
  app.post('/v1/sign-in/finish', FROM_CONSOLE, async (request, reply) => {
    const page = await pageOf(request);
    const state = page.searchParams.get('state') ?? '';
    const begun = new ConsoleCookie('sign-in', sessions.clusterId, state);
    const session = await log.watch(async () => {
      const user = await provider.finish(page, begun.read(request) ?? '', sessions.needsGroups);
      begun.delete(reply);
      return await sessions.startAs(user);
    });
    new ConsoleCookie('session', sessions.clusterId).set(reply, session);
    return reply.code(204).send();
  });
}

async function pageOf(request: FastifyRequest): Promise<URL> {
  const bytes = await httpRequestOf(request).receiveBody(RETURN_ADDRESS_BYTES_MAX);
  return new URL(readJson(PAGE, bytes, 'the body').page);
}
