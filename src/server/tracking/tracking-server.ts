import { Tracker, type TrackerParts } from '../../features/tracking/tracker.js';
import type { DeliveryParts } from '../../features/webhooks/delivery-writer.js';
import { WebhookReceiver } from '../../features/webhooks/webhook-receiver.js';
import type { NodePem, TlsSource } from '../../lib/network/tls-watcher.js';
import type { ClusterTime } from '../../ports/cluster-time.js';
import { Deadlines } from '../../ports/deadlines.js';
import { Ticker } from '../../ports/ticker.js';
import { type HttpServer, type PortOptions, serveHttp } from '../http/http-server.js';
import { TRACKING_HEADERS, type TrackingServices, trackingRoutes } from './tracking-routes.js';
import { type SecretSources, WebhookSecrets } from './webhook-secrets.js';

const VERIFY_INTERVAL_MS = 2000;

export type TrackingServerOptions = TrackerParts &
  Pick<PortOptions, 'listen' | 'tls' | 'budget' | 'logger'> &
  Pick<TrackingServices, 'monitoring'> & {
    readonly deliveryParts: DeliveryParts;
    readonly secretSources: SecretSources;
    readonly time?: Pick<ClusterTime, 'isStarting' | 'afterStart'>;
  };

/**
 * Serves the tracking port. It faces the internet, so it is separate, off by default, and has no route that reads.
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function startTrackingServer(options: TrackingServerOptions): Promise<HttpServer> {
  const { keys, clock, metrics, deliveryParts, secretSources, time } = options;
  const webhooks = new WebhookReceiver({
    ...deliveryParts,
    keys,
    logger: options.logger,
    secrets: new WebhookSecrets(secretSources, clock),
  });
  metrics.onScrape((report) => keys.deliveries.scrape(report));
  metrics.onScrape((report) => deliveryParts.losses.scrape(report));
  const tls = options.tls && withoutAuthorities(options.tls);
  const deadlines = new Deadlines(clock);
  const routes = trackingRoutes({ ...options, webhooks, tracker: new Tracker(options, deadlines) });
  const server = await serveHttp(
    { ...options, tls, deadlines, refusalHeaders: TRACKING_HEADERS },
    // Requests are dated when they arrive, so the first ones wait until the node has checked its clock.
    async () => (request) => (time?.isStarting ? time.afterStart(() => routes(request)) : routes(request)),
  );
  const verifier = new Ticker(clock, VERIFY_INTERVAL_MS, () => void webhooks.verifyAgain());
  verifier.start();
  return {
    ...server,
    async close(graceMs) {
      verifier.stop();
      await server.close(graceMs);
      await deliveryParts.admission.webhooks.drain();
      webhooks.close();
      await deliveryParts.losses.close();
    },
  };
}

/** Drops the certificate authorities, so that the port asks for no client certificate. Browsers have none. */
function withoutAuthorities(tls: TlsSource): TlsSource {
  const pairOf = ({ certificate, privateKey }: NodePem) => ({ certificate, privateKey });
  return {
    get current() {
      return pairOf(tls.current);
    },
    follow: (listener) => tls.follow((pem) => listener(pairOf(pem))),
  };
}
