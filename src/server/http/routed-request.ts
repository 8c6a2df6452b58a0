/**
 * The key under which Node.js's request object carries our `HttpRequest`, because Fastify passes only that object on.
 */
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { HttpRequest } from './http-request.js';

const REQUEST = Symbol('request');

type Carrier = IncomingMessage & { [REQUEST]?: HttpRequest };

export function route(app: FastifyInstance, request: HttpRequest): void {
  const carrier: Carrier = request.incoming;
  carrier[REQUEST] = request;
  app.routing(carrier, request.response);
}

export function httpRequestOf({ raw }: FastifyRequest): HttpRequest {
  return (raw as Carrier)[REQUEST]!;
}
