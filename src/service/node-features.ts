/**
 * Builds a node's features: persons, sales, segments, the directory, tracking and webhooks. They work through the
 * store's calls, and node.ts knows them only through this file. feature-handlers.ts connects them to their own calls.
 */

import type { Calls } from '../api/calls.js';
import type { CustomerReader } from '../core/customer-reading.js';
import { customerHash } from '../core/hash.js';
import type { Model } from '../core/model/model.js';
import { withShopHooks } from '../core/shop/shop-hooks.js';
import { AccessReports } from '../features/access-report/access-reports.js';
import { AdmissionQueues } from '../features/admission/admission-queues.js';
import { Directory } from '../features/directory/directory.js';
import { DIRECTORY_LIMITS } from '../features/directory/limits.js';
import { NodePeople } from '../features/identity/node-people.js';
import type { PeekState } from '../features/profiles/room-check.js';
import { Reporter } from '../features/reports/reporter.js';
import { SaleWriter } from '../features/reports/sale-writer.js';
import { withReservedAggregates } from '../features/reserved-aggregates.js';
import { type FeatureCalls, featureCalls, type ReadCopies } from '../features/reserved-streams.js';
import { WriteKeys } from '../features/tracking/write-keys.js';
import { DeletionRequests } from '../features/webhooks/deletion-requests.js';
import type { DeliveryParts } from '../features/webhooks/delivery-writer.js';
import { LostWebhooks } from '../features/webhooks/lost-webhooks.js';
import type { LocalPartitions } from '../partition/local-partitions.js';
import type { Clock } from '../ports/clock.js';
import type { Digest } from '../ports/digest.js';
import type { Engine } from '../ports/engine.js';
import type { Logger } from '../ports/logger.js';
import type { Random } from '../ports/random.js';
import type { KeyQueries } from './queries/key-queries.js';
import { PersonScan } from './queries/person-scan.js';
import type { OwnerWatch } from './routing/owner-watch.js';
import { SegmentService } from './segments/segment-service.js';
import { UnfinishedSalesJob } from './unfinished-sales-job.js';
import { VisitorExpiryJob } from './visitor-expiry-job.js';

/** The node that features run on. Its calls need the features' handlers, so they exist only after the features do. */
export interface FeatureHost {
  readonly engine: Engine<LocalPartitions>;
  readonly local: LocalPartitions;
  readonly store: Calls;
  readonly ownCalls: Calls & FeatureCalls;
  readonly readCustomer: CustomerReader['read'];
}

interface FeatureParts {
  /** The model that the node was started with. */
  readonly userModel: Model;
  /** The result of `NodeFeatures.modelFor`. */
  readonly model: Model;
  readonly queries: KeyQueries;
  readonly ownerWatch: OwnerWatch;
  readonly readCopies: ReadCopies;
  readonly clock: Clock;
  readonly random: Random;
  readonly digest: Digest;
  readonly logger: Logger;
}

interface FeatureSettings {
  readonly confirmEveryRead?: boolean;
  readonly expireVisitorsMs?: number | 'off';
}

export class NodeFeatures {
  readonly people: NodePeople;
  readonly sales: SaleWriter;
  readonly unfinishedSales: UnfinishedSalesJob;
  readonly segments: SegmentService;
  readonly directory: Directory;
  readonly writeKeys: WriteKeys;
  readonly admission: AdmissionQueues;
  readonly reporter: Reporter;
  readonly losses: LostWebhooks;
  /** What stores the vendors' webhooks. */
  readonly deliveryParts: DeliveryParts;
  readonly accessReports: AccessReports;
  readonly peek: PeekState;

  /** Returns the model that a node runs: the user's, with the features' aggregates, indexes and hooks. */
  static modelFor(userModel: Model): Model {
    return withReservedAggregates(withShopHooks(userModel));
  }

  /** Create it before the engine opens, because it adds jobs to the partitions. */
  constructor(host: FeatureHost, parts: FeatureParts, settings: FeatureSettings) {
    const { engine, local } = host;
    this.peek = (customerId, type) =>
      local.ofCustomer(customerId)?.reads.peek(customerId, customerHash('', customerId), type);
    const { catalog } = engine;
    const { model, readCopies, clock, random, digest, logger } = parts;
    const people = new NodePeople(
      {
        calls: featureCalls(() => host.ownCalls),
        readCustomer: (wanted, context) => host.readCustomer(wanted, context),
        readCopies,
        model,
        clock,
        random,
        logger,
      },
      catalog,
    );
    this.people = people;
    const { readings, streams } = people.services;

    const salesParts = { calls: readings.calls, people, model, catalog, clock, digest };
    this.sales = new SaleWriter(salesParts);
    const { settler } = this.sales;
    this.unfinishedSales = new UnfinishedSalesJob(settler, parts.queries, catalog);
    local.addJob(this.unfinishedSales);
    if (typeof settings.expireVisitorsMs === 'number')
      local.addJob(new VisitorExpiryJob(settings.expireVisitorsMs, { streams, catalog, digest, logger }));

    this.segments = new SegmentService(engine, local, people, settings);
    this.directory = new Directory({
      uncheckedCalls: () => host.store,
      readings,
      model: parts.userModel,
      catalog,
      clock,
      logger,
      limits: DIRECTORY_LIMITS,
      scan: new PersonScan(engine, local, parts.ownerWatch, people.services),
    });
    this.accessReports = new AccessReports({ readings, model, catalog, clock });

    this.writeKeys = new WriteKeys({ readCopies, people, catalog, clock, digest });
    this.admission = new AdmissionQueues(clock);
    const hasSegments = () => this.segments.hasSegments;
    const reporterParts = { ...salesParts, admission: this.admission, hasSegments };
    this.reporter = new Reporter(reporterParts, this.sales);
    const deletions = new DeletionRequests(salesParts);
    this.losses = new LostWebhooks({ streams, catalog, clock, random, logger });
    this.deliveryParts = {
      ...reporterParts,
      reporter: this.reporter,
      settler,
      deletions,
      losses: this.losses,
    };
  }

  /** Call it at intervals. */
  poll(): void {
    this.people.services.readings.cache.expire();
    this.segments.poll();
    void this.losses.store();
  }

  close(): void {
    this.admission.close();
    this.directory.close();
  }
}
