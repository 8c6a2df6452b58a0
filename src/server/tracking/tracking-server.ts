import { Tracker, type TrackerParts } from '../../features/tracking/tracker.js';
import { type HttpServer, type PortOptions, serveHttp } from '../http/http-server.js';
import { TRACKING_HEADERS, trackingRoutes } from './tracking-routes.js';

export type TrackingServerOptions = TrackerParts & Pick<PortOptions, 'listen' | 'tls' | 'budget' | 'logger'>;

/** Serves the tracking port. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
export function startTrackingServer(options: TrackingServerOptions): Promise<HttpServer> {
  const routes = trackingRoutes({ ...options, tracker: new Tracker(options) });
  // Browsers have no client certificate.
  const tls = options.tls && { ...options.tls, certificateAuthorities: undefined };
  return serveHttp({ ...options, tls, refusalHeaders: TRACKING_HEADERS }, async () => routes);
}
