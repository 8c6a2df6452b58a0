import type { Server } from '@grpc/grpc-js';
import { HealthImplementation } from 'grpc-health-check';
import type { Clock } from '../../ports/clock.js';
import { Ticker } from '../../ports/ticker.js';

/** Readiness has no events, so the service polls it. */
const POLL_INTERVAL_MS = 250;
/** The name that stands for the whole server. */
const WHOLE_SERVER = '';

/**
 * The standard health service (grpc.health.v1). The plane's service is SERVING only while the node should get callers,
 * because balancers go by it. The whole server ignores readiness, because liveness probes ask for it, and a restart does
 * not help a node whose peers are down.
 */
export class HealthService {
  readonly #health = new HealthImplementation();
  readonly #published = new Map<string, boolean>();
  readonly #serviceName: string;
  readonly #isReady: () => boolean;
  readonly #ticker: Ticker;
  #isServing = false;

  constructor(server: Server, serviceName: string, clock: Clock, isReady: () => boolean) {
    this.#serviceName = serviceName;
    this.#isReady = isReady;
    this.#ticker = new Ticker(clock, POLL_INTERVAL_MS, () => this.#update());
    this.#update();
    this.#health.addToServer(server);
  }

  setServing(isServing: boolean): void {
    if (isServing === this.#isServing) return;
    this.#isServing = isServing;
    if (isServing) this.#ticker.start();
    else this.#ticker.stop();
    this.#update();
  }

  #update(): void {
    this.#publish(WHOLE_SERVER, this.#isServing);
    this.#publish(this.#serviceName, this.#isServing && this.#isReady());
  }

  #publish(name: string, isServing: boolean): void {
    // Watchers are notified only of changes.
    if (this.#published.get(name) === isServing) return;
    this.#published.set(name, isServing);
    this.#health.setStatus(name, isServing ? 'SERVING' : 'NOT_SERVING');
  }
}
