import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { onTestFinished } from 'vitest';
import { CERTIFICATES } from '../../support/certificates.js';

export const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;

export interface Received {
  id: string;
  type: string;
  data: {
    event: { customerId: string; revision: number; data: { tag?: string } };
    person: object;
    customerDigests: string[];
    customerDigest?: string;
    aggregate?: string;
  };
}

/** Verifies each request with the package `standardwebhooks`. A wrong signature is an unhandled error. */
export class TestReceiver {
  readonly requests: Received[] = [];
  readonly accepted: Received[] = [];
  /** Returns the status, or undefined to keep the response. */
  answer: (message: Received, response: ServerResponse) => number | undefined = () => 204;
  url = '';
  readonly #webhook = new Webhook(SECRET);
  readonly #server;
  readonly #scheme: string;
  readonly #receive: RequestListener = async (request, response) => {
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const message = this.#webhook.verify(body, request.headers as Record<string, string>) as Received;
    this.requests.push(message);
    const status = this.answer(message, response);
    if (status === undefined) return;
    if (status < 300) this.accepted.push(message);
    response.writeHead(status).end();
  };

  constructor(scheme: 'http' | 'https' = 'http') {
    const { certificate: cert, privateKey: key } = CERTIFICATES.node;
    this.#scheme = scheme;
    this.#server =
      scheme === 'http' ? createServer(this.#receive) : createSecureServer({ cert, key }, this.#receive);
    onTestFinished(() => this.stop());
  }

  async listen(port = 0): Promise<this> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening');
    this.url = `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}/secret-path`;
    return this;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
