/**
 * The HTTP API. Each operation (operation.ts) declares its path and schemas once, and both the routes and the OpenAPI
 * document are made from that. An operation that touches customer data converts JSON and calls the dispatcher, so
 * rights, masks and the read log apply as they do over gRPC. An operation's body is read only after its sender has been
 * admitted.
 *
 * Fastify routes the requests. It works on Node.js' own streams, which the feed needs for backpressure.
 */

import { Readable } from 'node:stream';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { z } from 'zod';
import { methodNameOf } from '../../api/call.js';
import { REQUEST_ID_HEADER } from '../../api/customer-store-service.js';
import { TOKEN_PREFIX, withoutTokens } from '../../core/access/token-text.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { needToSeeSchema } from '../../core/readable-model.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import type { Logger } from '../../ports/logger.js';
import { answerSizeBytes } from '../answer-size.js';
import { beforeCoding } from '../before-coding.js';
import { MonitoredStream, monitorOf } from '../call-monitor.js';
import { checkOrigin, hostCheck, PREFLIGHT_HEADERS } from './browser-guard.js';
import { isConsoleFile, serveConsole } from './console-files.js';
import type { HttpEnvironment } from './environment.js';
import type { HttpRequest, Routes } from './http-request.js';
import { jsonParts, jsonText, SMALL_TEXT_BYTES } from './json-text.js';
import { PAGE_BUILD_BYTES } from './limits.js';
import { type Audience, openApiDocument } from './openapi.js';
import type { Call, Operation } from './operation.js';
import { operationsOf } from './operations.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from './problem.js';
import {
  badEncoding,
  hasBody,
  invalid,
  notJson,
  parsedSizeBytes,
  readBody,
  readJson,
  readParameters,
} from './request-input.js';
import { httpRequestOf, route } from './routed-request.js';
import { sessionOf } from './session-cookies.js';
import { serveSessions } from './session-routes.js';
import { writeFailure } from './write-requests.js';

const JSON_TYPE = 'application/json; charset=utf-8';
const COMMON_HEADERS = {
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
};
const NO_QUERY = {};
const ANY_JSON = z.unknown();
const TOKEN_IN_QUERY =
  /^[^?]*\?(.*&)?((access|auth|api|ringfold)?[_-]?token|api[_-]?key|auth|authorization|bearer)=/i;

/** The routes of one HTTP port. */
export async function createApp(environment: HttpEnvironment): Promise<Routes> {
  const app = createFramework(environment);
  const operations = operationsOf(environment);
  for (const operation of Object.values(operations).flat()) {
    app.route({
      method: operation.method,
      url: operation.path.replace(/\{(\w+)\}/g, ':$1'),
      exposeHeadRoute: !operation.isStream,
      handler: handlerOf(operation, environment),
    });
  }
  serveOpenApi(app, operations, environment);
  serveSessions(app, environment);
  serveConsole(app, environment.consoleDirectory);
  await app.ready();
  return (request) => route(app, request);
}

/** Anybody may read the routes, but the model's definitions are only for a sender that may ask for its schema. */
function serveOpenApi(
  app: FastifyInstance,
  operations: ReturnType<typeof operationsOf>,
  environment: HttpEnvironment,
): void {
  const admit = admitterOf(environment);
  const audienceOf = (request: FastifyRequest): Audience => {
    try {
      const { caller } = admit(request);
      if (caller !== undefined) needToSeeSchema(caller);
      return caller?.rights.masked ? 'masked' : 'unmasked';
    } catch (thrown) {
      // A caller with a token expects the model, so a wrong token is an error.
      if (request.headers.authorization && RingfoldError.from(thrown).code === 'UNAUTHENTICATED')
        throw thrown;
      return 'stranger';
    }
  };
  const documents: Partial<Record<Audience, string>> = {};
  app.get('/openapi.json', (request, reply) => {
    const audience = audienceOf(request);
    documents[audience] ??=
      `${JSON.stringify(openApiDocument(operations, environment, audience), undefined, 2)}\n`;
    reply.type(JSON_TYPE).send(documents[audience]);
  });
}

function createFramework({ logger, limits, origins, control }: HttpEnvironment): FastifyInstance {
  // zod checks the requests. Without these stubs Fastify would load its own compilers, which doubles its start time.
  const unused = (() => undefined) as never;
  const app = fastify({
    schemaController: { compilersFactory: { buildValidator: unused, buildSerializer: unused } },
    // `readParameters` reads the query.
    routerOptions: { maxParamLength: limits.headerBytesMax, querystringParser: () => NO_QUERY },
    frameworkErrors: (_error, request, reply) =>
      sendProblem(withRequestId(request, reply), badEncoding(), logger),
  });
  // Turn off Fastify's parsers, so that an operation's body is read only after its sender has been admitted.
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', (_request, _body, done) => done(null));
  app.addHook('onRequest', (request, reply, done) => {
    const { headers, url, method } = request;
    withRequestId(request, reply).headers(COMMON_HEADERS);
    // The console's files hold no data, so skip the origin check. Behind a proxy that changes `Host`, the console must
    // still load to explain the problem.
    const isPublic = headers.origin !== undefined && isConsoleFile(request.routeOptions.url);
    const cors = isPublic ? undefined : checkOrigin(headers, origins);
    if (cors !== undefined) reply.headers(cors);
    if (cors !== undefined && method === 'OPTIONS')
      return void reply.code(204).headers(PREFLIGHT_HEADERS).send();
    // The router would drop the rest of the path, and deleting a value of `ana#1` would remove `ana`.
    if (url.includes('#')) throw invalid('write # in a URL as %23');
    if (hasTokenInQuery(url))
      throw invalid(
        'a token does not belong in the URL, which others may log; rotate it, and send "Authorization: Bearer TOKEN"',
      );
    done();
  });
  app.setErrorHandler((error, _, reply) => {
    sendProblem(reply, Object(error).code === 'FST_ERR_CTP_INVALID_MEDIA_TYPE' ? notJson() : error, logger);
  });
  app.setNotFoundHandler(({ url }, reply) => {
    const allowed = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE']
      .filter((method) => app.findRoute({ method, url }))
      .join(', ');
    if (allowed !== '') {
      reply.header('allow', allowed);
      throw new HttpRefusal(405, `this resource takes ${allowed}`);
    }
    if (control === undefined && url.startsWith('/v1/cluster'))
      throw new HttpRefusal(404, 'the cluster is operated on another port: see --control-http-listen');
    throw new HttpRefusal(
      404,
      'there is no such resource; /openapi.json lists them, all under /v1. Write a slash in an id as %2F',
    );
  });
  return app;
}

function withRequestId(request: FastifyRequest, reply: FastifyReply): FastifyReply {
  return reply.header(REQUEST_ID_HEADER, httpRequestOf(request).id);
}

function hasTokenInQuery(url: string): boolean {
  const start = url.indexOf('?');
  if (start === -1) return false;
  if (TOKEN_IN_QUERY.test(url)) return true;
  if (!url.includes(TOKEN_PREFIX, start)) return false;
  // Look for a token only at the start of a name or value, because a checkpoint may contain the prefix by chance.
  const words = url.slice(start + 1).split(/[&=]/);
  return words.some((word) => word.startsWith(TOKEN_PREFIX) && withoutTokens(word) !== word);
}

function handlerOf(operation: Operation, environment: HttpEnvironment) {
  const { clock, monitoring, deadlines } = environment;
  const receive = receiverOf(operation, environment);
  const methodName = methodNameOf(operation.call ?? operation.id);
  const monitor = monitorOf(monitoring, 'http', {
    methodName,
    logName: `${operation.method} ${operation.path}`,
  });
  const admission = environment.control?.admission;
  const isRead = operation.method === 'GET';
  const isWrite = !isRead && !operation.onlyReads;
  const isPage = isRead && !operation.isLookup;
  return async (request: FastifyRequest, reply: FastifyReply) => {
    const http = httpRequestOf(request);
    const { memory, connection } = http;
    const { principal, credentials, parameters, body } = await receive(request).catch((thrown) => {
      monitor?.endUntimed(thrown);
      throw thrown;
    });
    const trace = new RequestTrace(clock, http.id);
    const { startedAtMs } = trace;
    // With `by`, the path names an identifier instead of a customer.
    trace.request = {
      customerId: parameters.by ? undefined : parameters.id,
      aggregateType: parameters.aggregate,
    };
    const deadlineMs = startedAtMs + Number(parameters.deadlineMs ?? Number.POSITIVE_INFINITY);
    const room = operation.isLookup ? memory.connection : undefined;
    const context = { principal, deadlineMs, signal: connection.peer.signal, trace, room };
    const monitored = operation.isStream
      ? new MonitoredStream(monitor, startedAtMs, context, true)
      : undefined;
    const toStart = memory.connection.starts
      .wait(context.signal)
      ?.then(() => checkStillWanted(context, clock));
    const header = (name: string) => request.headers[name]?.toString();
    let call: Call | undefined;
    const run = (context: CallContext) => {
      call = { body, context, credentials, reply, header, memory, monitored };
      return operation.run(parameters, call);
    };
    if (monitored !== undefined)
      return await monitored.until(toStart?.then(() => run(context)) ?? run(context));
    const admitted = () => admission?.call(context, run) ?? run(context);
    let work: Promise<unknown> | undefined;
    let answer: unknown;
    let sizeBytes: number;
    memory.beginWork();
    try {
      if (toStart !== undefined) await deadlines.race(deadlineMs, toStart, tooLate);
      // Enforce the deadline here too. The store checks a deadline only between its steps, and a step can wait for an
      // election.
      work = isPage ? memory.build(admitted, PAGE_BUILD_BYTES) : admitted();
      answer = await deadlines.race(deadlineMs, work, tooLate);
      sizeBytes = holdAnswer(http, answer, isRead);
    } catch (thrown) {
      // The work may outlast its deadline.
      void Promise.allSettled([work]).then(() => memory.endWork());
      monitor?.end(startedAtMs, { trace }, thrown);
      throw isWrite ? writeFailure(thrown, call?.appendId, operation.advice) : thrown;
    }
    monitor?.endList(startedAtMs, { trace }, operation.failuresIn?.(answer) ?? [undefined]);
    const turn = beforeCoding(clock, sizeBytes);
    if (turn !== undefined) await turn;
    memory.endWork();
    reply.code(operation.status ?? 200);
    if (operation.answer === undefined) return '';
    reply.type(JSON_TYPE);
    if (sizeBytes < 2 * SMALL_TEXT_BYTES) return `${jsonText(answer)}\n`;
    const parts = jsonParts('', answer, '\n');
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    reply.header('content-length', length);
    return Readable.from(parts);
  };
}

/** Returns a function that admits a request's sender, or throws. */
function admitterOf(environment: HttpEnvironment) {
  const { gate, tls, hosts, sessions } = environment;
  const checkHost = hostCheck(hosts);
  return (request: FastifyRequest) => {
    const { headers } = request;
    const { commonName, isLocal } = httpRequestOf(request).connection.peer;
    const session = sessions && sessionOf(request, sessions.clusterId);
    const credentials = { authorization: headers.authorization, session, commonName, isLocal };
    const principal = gate.admit(credentials);
    const caller = gate.callerOf(principal);
    // Check this before admission, so that other callers cannot use up the operators' quota.
    if (environment.control !== undefined && caller?.rights.operate === false)
      throw notAnOperator(caller.name, environment.control.dataHttpPort());
    // Check for DNS rebinding only without TLS and accounts. A page under a foreign host name has no token, and the
    // node has no certificate for that name.
    if (tls === undefined && caller === undefined) checkHost(headers);
    return { credentials, principal, caller };
  };
}

/** Returns a function that admits a request's sender, and then reads and checks its parameters and its body. */
function receiverOf(operation: Operation, environment: HttpEnvironment) {
  const { gate } = environment;
  const admit = admitterOf(environment);
  return async (request: FastifyRequest) => {
    const { raw, url, params } = request;
    const http = httpRequestOf(request);
    const { credentials, principal, caller } = admit(request);
    // The operators' port has limits of its own, and must still answer.
    if (environment.control === undefined) http.memory.connection.budget.checkAbandonedCalls();
    const parameters = readParameters(operation, url, params as Record<string, string>);
    if (caller !== undefined) operation.checkRights?.(caller, parameters);
    let body: unknown;
    if (operation.body !== undefined) {
      const bytes = await readBody(http);
      // The token may have been revoked while the body arrived.
      gate.admit(credentials);
      http.hold(parsedSizeBytes(bytes));
      body = readJson(
        operation.checksBody ? ANY_JSON : operation.body,
        bytes,
        'the body',
        operation.checkCounts,
      );
    } else if (hasBody(raw)) throw invalid('this request takes no body; its parameters belong in the query');
    return { principal, credentials, parameters, body };
  };
}

/**
 * Charges an answer to the memory budget, and returns the bytes charged. Only the answer to a read can be refused.
 * @throws RESOURCE_EXHAUSTED
 */
function holdAnswer(request: HttpRequest, answer: unknown, isRead: boolean): number {
  // Until all is sent, Node.js keeps a text as well as its bytes, or the whole buffer that stored JSON lies in.
  const sizeBytes = 2 * answerSizeBytes(answer);
  if (isRead) request.hold(sizeBytes);
  else request.memory.addWorking(sizeBytes);
  return sizeBytes;
}

function tooLate(): RingfoldError {
  return new RingfoldError('DEADLINE_EXCEEDED', 'there was no answer within deadlineMs');
}

function sendProblem(reply: FastifyReply, thrown: unknown, logger: Logger): void {
  const problem = problemOf(thrown, logger);
  if (problem.status === 401) reply.header('www-authenticate', 'Bearer realm="ringfold"');
  if (problem.retryable) reply.header('retry-after', Math.ceil((problem.retryAfterMs ?? 1) / 1000));
  reply
    .code(problem.status)
    .type(PROBLEM_TYPE)
    .send(`${withoutTokens(jsonText(problem))}\n`);
}

/** The console makes a link from `httpPort`. */
function notAnOperator(account: string, httpPort: number | undefined): RingfoldError {
  const message = `account '${account}' may not operate; use the port of --http-listen`;
  return new RingfoldError('PERMISSION_DENIED', message, {
    details: httpPort === undefined ? {} : { httpPort },
  });
}
