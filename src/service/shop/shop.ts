/**
 * The shop: persons, sales, segments, the directory, tracking and webhooks. src/features holds what works through the
 * store's calls. This folder builds those parts for a node, and holds the ones that need its partitions or its peers,
 * such as jobs. The rest of src/service knows the shop only through node-features.ts.
 */

import { customerHash } from '../../core/hash.js';
import { builtInModel } from '../../core/shop/built-in-model.js';
import { withShopHooks } from '../../core/shop/shop-hooks.js';
import { AccessReports } from '../../features/access-report/access-reports.js';
import { AdmissionQueues } from '../../features/base/admission/admission-queues.js';
import { featureCalls } from '../../features/base/reserved-streams.js';
import { Directory } from '../../features/directory/directory.js';
import { DIRECTORY_LIMITS } from '../../features/directory/limits.js';
import { NodePeople } from '../../features/people/node-people.js';
import { ConsentCheck } from '../../features/profiles/appended-consents.js';
import type { PeekState } from '../../features/profiles/room-check.js';
import { Reporter } from '../../features/reports/reporter.js';
import { SaleWriter } from '../../features/reports/sale-writer.js';
import { withReservedAggregates } from '../../features/reserved-aggregates.js';
import { DeletionRequests } from '../../features/webhooks/deletion-requests.js';
import type { DeliveryParts } from '../../features/webhooks/delivery-writer.js';
import { LostWebhooks } from '../../features/webhooks/lost-webhooks.js';
import { WriteKeys } from '../../features/write-keys/write-keys.js';
import type { Clock } from '../../ports/clock.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { RingfoldNode } from '../node.js';
import type {
  FeatureHandlers,
  FeatureHost,
  FeatureParts,
  FeatureSet,
  FeatureSettings,
  NodeFeatures,
} from '../node-features.js';
import { PersonScan } from './person-scan.js';
import { SegmentService } from './segments/segment-service.js';
import { shopHandlers } from './shop-handlers.js';
import { survivingCopies } from './surviving-copies.js';
import { UnfinishedSalesJob } from './unfinished-sales-job.js';
import { VisitorExpiryJob } from './visitor-expiry-job.js';

/** A node as users run it. */
export type ShopNode = RingfoldNode<Shop>;

export const SHOP: FeatureSet<Shop> = {
  builtInModel,
  modelFor: (userModel) => withReservedAggregates(withShopHooks(userModel)),
  create: (host, parts, settings) => new Shop(host, parts, settings),
};

export class Shop implements NodeFeatures {
  readonly handlers: FeatureHandlers;
  readonly people: NodePeople;
  readonly sales: SaleWriter;
  readonly writeKeys: WriteKeys;
  readonly admission: AdmissionQueues;
  /** What stores the vendors' webhooks. */
  readonly deliveryParts: DeliveryParts;
  readonly #unfinishedSales: UnfinishedSalesJob;
  readonly #segments: SegmentService;
  readonly #directory: Directory;
  readonly #losses: LostWebhooks;
  readonly #clock: Clock;

  constructor(host: FeatureHost, parts: FeatureParts, settings: FeatureSettings) {
    const { engine, local } = host;
    const { model, localStore, clock, random, digest, logger } = parts;
    this.#clock = clock;
    const readCopies = survivingCopies(localStore, engine.peers, clock);
    const people = new NodePeople({
      calls: featureCalls(() => host.ownCalls),
      readCustomer: (wanted, context) => host.readCustomer(wanted, context),
      readCopies,
      isStoreRemote: () => engine.storage.remote !== undefined,
      featureLevel: () => engine.catalog.featureLevel,
      model,
      clock,
      random,
      logger,
    });
    this.people = people;
    const { readings, streams } = people.services;

    const salesParts = { calls: readings.calls, people, model, clock, digest };
    this.sales = new SaleWriter(salesParts);
    const { settler } = this.sales;
    const peek: PeekState = (customerId, type) =>
      local.ofCustomer(customerId)?.reads.peek(customerId, customerHash('', customerId), type);
    const consentCheck = new ConsentCheck(people, peek);
    this.#unfinishedSales = new UnfinishedSalesJob(settler, consentCheck, parts.queries);
    local.addJob(this.#unfinishedSales);
    if (typeof settings.expireVisitorsMs === 'number')
      local.addJob(new VisitorExpiryJob(settings.expireVisitorsMs, { streams, local, digest, logger }));

    this.#segments = new SegmentService(engine, local, people, settings);
    this.#directory = new Directory({
      uncheckedCalls: () => host.store,
      readings,
      model: parts.userModel,
      clock,
      logger,
      limits: DIRECTORY_LIMITS,
      scan: new PersonScan(engine, local, parts.ownerWatch, people.services),
    });
    const accessReports = new AccessReports({ readings, model, clock });

    this.writeKeys = new WriteKeys({ readCopies, people, clock, digest });
    this.admission = new AdmissionQueues(clock);
    const reporterParts = { ...salesParts, admission: this.admission };
    const reporter = new Reporter(reporterParts, this.sales);
    const deletions = new DeletionRequests(salesParts);
    this.#losses = new LostWebhooks({ streams, clock, random, logger });
    this.deliveryParts = { ...reporterParts, reporter, settler, deletions, losses: this.#losses };

    this.handlers = shopHandlers({
      store: localStore,
      peek,
      mayHaveKey: (customerId, index, key) =>
        local.ofCustomer(customerId)?.views.mayHaveKey(index, key) ?? true,
      people,
      consentCheck,
      segments: this.#segments.calls,
      directory: this.#directory,
      accessReports,
      writeKeys: this.writeKeys,
      deliveryParts: this.deliveryParts,
      model,
      logger,
    });
  }

  get status(): NodeFeatures['status'] {
    const webhookLosses = this.#losses.status;
    return {
      unfinishedSales: this.#unfinishedSales.status('sales', this.#clock.nowMs()),
      unfinishedConsents: this.#unfinishedSales.status('consents', this.#clock.nowMs()),
      unbuiltSegmentHashes: this.#segments.unbuiltHashes,
      ...(webhookLosses && { webhookLosses }),
    };
  }

  get modelStatus(): NodeFeatures['modelStatus'] {
    return { failedSegments: this.#segments.failedSegments, faults: this.writeKeys.faults.open };
  }

  refresh(): Promise<void> {
    return this.#losses.refresh();
  }

  scrape(report: Report): void {
    const { unfinishedSales, unfinishedConsents } = this.status;
    report(NODE_METRICS.unfinishedSales, unfinishedSales?.count ?? 0);
    report(NODE_METRICS.unfinishedConsents, unfinishedConsents?.count ?? 0);
    report(NODE_METRICS.segmentEvaluations, this.#segments.evaluationCount);
    this.admission.scrape(report);
    this.people.services.drops.scrape(report);
  }

  poll(): void {
    this.people.services.readings.cache.expire();
    this.#segments.poll();
    void this.#losses.store();
  }

  close(): void {
    this.admission.close();
    this.#directory.close();
  }
}
