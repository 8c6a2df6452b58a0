import { NodeHttpHandler } from '@smithy/node-http-handler';
import { RingfoldError } from '../../../../core/errors.js';
import { WebRoute } from '../../../../lib/network/web-route.js';
import type { S3Server } from './s3-failure.js';

/**
 * Sends the SDK's requests on a route for each host, because `NO_PROXY` may cover a bucket and not STS. A route has no
 * limit on sockets, so no request times out while it waits for one. The callers limit how many run at once.
 */
export function routedHandler(server: S3Server, silenceMsMax: number): Pick<NodeHttpHandler, 'handle'> {
  const routes = new Map<string, { proxyNote: string; handler: NodeHttpHandler }>();
  const open = (origin: string) => {
    try {
      const { agent, proxyNote } = new WebRoute(new URL(origin), process.env, silenceMsMax);
      const timeouts = { connectionTimeout: silenceMsMax, socketTimeout: silenceMsMax };
      return {
        proxyNote,
        handler: new NodeHttpHandler({ ...timeouts, httpAgent: agent, httpsAgent: agent }),
      };
    } catch (thrown) {
      throw new RingfoldError('INVALID_CONFIGURATION', (thrown as Error).message);
    }
  };
  return {
    handle: async (request, options) => {
      const origin = `${request.protocol}//${request.hostname}:${request.port ?? ''}`;
      const { proxyNote, handler } = routes.getOrInsertComputed(origin, open);
      server.proxyNote = proxyNote;
      return await handler.handle(request, options);
    },
  };
}
