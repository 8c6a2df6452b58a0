import { Tracker, type TrackerParts } from '../../features/tracking/tracker.js';
import type { DeliveryParts } from '../../features/webhooks/delivery-writer.js';
import { WebhookReceiver } from '../../features/webhooks/webhook-receiver.js';
import type { NodePem, TlsSource } from '../../lib/network/tls-watcher.js';
import { Deadlines } from '../../ports/deadlines.js';
import { type HttpServer, type PortOptions, serveHttp } from '../http/http-server.js';
import { TRACKING_HEADERS, type TrackingServices, trackingRoutes } from './tracking-routes.js';
import { type SecretSources, WebhookSecrets } from './webhook-secrets.js';

export type TrackingServerOptions = TrackerParts &
  Pick<PortOptions, 'listen' | 'tls' | 'budget' | 'logger'> &
  Pick<TrackingServices, 'slowRequests'> & {
    readonly deliveryParts: DeliveryParts;
    readonly secretSources: SecretSources;
  };

/** Serves the tracking port. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
export function startTrackingServer(options: TrackingServerOptions): Promise<HttpServer> {
  const { keys, clock, metrics, deliveryParts, secretSources } = options;
  const webhooks = new WebhookReceiver({
    ...deliveryParts,
    keys,
    logger: options.logger,
    secrets: new WebhookSecrets(secretSources, clock),
  });
  metrics.onScrape((report) => keys.deliveries.scrape(report));
  const tls = options.tls && withoutAuthorities(options.tls);
  const deadlines = new Deadlines(clock);
  const routes = trackingRoutes({ ...options, webhooks, tracker: new Tracker(options, deadlines) });
  return serveHttp({ ...options, tls, deadlines, refusalHeaders: TRACKING_HEADERS }, async () => routes);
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
