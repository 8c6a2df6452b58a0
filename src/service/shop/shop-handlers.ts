import { PEOPLE_CALLS } from '../../api/people-calls.js';
import { SEGMENT_CALLS } from '../../api/segment-calls.js';
import { WRITE_KEY_CALLS } from '../../api/write-key-calls.js';
import type { Model } from '../../core/model/model.js';
import type { AccessReports } from '../../features/access-report/access-reports.js';
import { InnerContext } from '../../features/base/reserved-streams.js';
import type { Directory } from '../../features/directory/directory.js';
import { personOverview } from '../../features/directory/person-overview.js';
import type { NodePeople } from '../../features/people/node-people.js';
import { RemovalCleanup } from '../../features/people/removal-cleanup.js';
import type { ConsentCheck } from '../../features/profiles/appended-consents.js';
import { withChecks } from '../../features/profiles/checked-writes.js';
import { redactWithCopies } from '../../features/profiles/redact-copies.js';
import { type PeekState, roomCheck } from '../../features/profiles/room-check.js';
import { appendedOrderCheck, type MayHaveKey } from '../../features/reports/appended-orders.js';
import { MarkedRemovals, storesProfile } from '../../features/reports/marked-removals.js';
import { listOrders } from '../../features/reports/person-orders.js';
import { settleBeforeRemoval } from '../../features/reports/settle-before-removal.js';
import { sharedAddressCheck } from '../../features/reports/withdraw-at-address.js';
import type { NodeSegments } from '../../features/segments/node-segments.js';
import { undoRemoval } from '../../features/webhooks/deletions-after-restore.js';
import type { DeliveryParts } from '../../features/webhooks/delivery-writer.js';
import type { WriteKeys } from '../../features/write-keys/write-keys.js';
import type { Logger } from '../../ports/logger.js';
import type { NodeCustomerStore } from '../node-customer-store.js';
import type { FeatureHandlers } from '../node-features.js';
import { methodsOf } from '../service-methods.js';

interface ShopServices {
  /** The store's own handlers. */
  readonly store: NodeCustomerStore;
  readonly peek: PeekState;
  readonly mayHaveKey: MayHaveKey;
  readonly people: NodePeople;
  readonly consentCheck: ConsentCheck;
  readonly segments: NodeSegments;
  readonly directory: Directory;
  readonly accessReports: AccessReports;
  readonly writeKeys: WriteKeys;
  readonly deliveryParts: DeliveryParts;
  readonly model: Model;
  readonly logger: Logger;
}

/** Returns the handlers of the shop's calls, and of the store's calls that the shop adds steps to. */
export function shopHandlers(services: ShopServices): FeatureHandlers {
  const { store, people, segments, directory, accessReports, writeKeys, deliveryParts, model, logger } =
    services;
  const { reporter, settler, losses } = deliveryParts;
  const redaction = {
    streams: people.services.streams,
    updates: people.services.updates,
    profiles: people.profiles.streams,
    model,
    clock: people.services.clock,
    services: people.services,
    redactOne: store.redact.bind(store),
  };
  const writeChecks = [
    services.consentCheck,
    sharedAddressCheck(deliveryParts),
    roomCheck(store, services.peek, people.profiles, people.services),
    appendedOrderCheck(settler, model, services.mayHaveKey),
  ];
  const removals = new MarkedRemovals({
    local: store,
    peek: services.peek,
    remove: store.remove,
    cleanup: new RemovalCleanup(store, people, logger),
    settler,
    services: people.services,
  });
  const writes = {
    append: removals.inOrder(store.append),
    write: removals.inOrder(store.write, storesProfile),
  };
  return {
    ...methodsOf(people, PEOPLE_CALLS),
    ...methodsOf(segments, SEGMENT_CALLS),
    ...methodsOf(writeKeys, WRITE_KEY_CALLS),
    ...withChecks(writes, writeChecks, people.services.clock, logger),
    remove: removals.remove,
    redact: (request, context) => redactWithCopies(redaction, request, context),
    removePerson: (request, context) =>
      people.removePerson(request, context, settleBeforeRemoval(people.services, settler)),
    async restore(history, context) {
      const restored = await store.restore(history, context);
      const { customerId, settlesSales, undoesRemovalsSinceMs: sinceMs } = history;
      await people.services.hiddenIds.awaitImportedKey(customerId, context);
      if (!settlesSales && sinceMs === undefined) return restored;
      const inner = new InnerContext(context);
      const undoneRemoval =
        sinceMs === undefined ? undefined : await undoRemoval(deliveryParts, customerId, sinceMs, inner);
      // The customer's address may have opted out while the customer was gone.
      if (settlesSales) await people.profiles.reconciler.reconcile({ customerId }, inner);
      return {
        ...restored,
        ...(undoneRemoval && { undoneRemoval }),
        ...(settlesSales && { doubtfulSales: await settler.settleRestored(customerId, inner) }),
      };
    },
    getPerson: (request, context) => people.person(request, context),
    report: (request, context) => reporter.report(request, context),
    listOrders: (request, context) => listOrders(deliveryParts, request, context),
    listPersons: directory.listPersons,
    getPersonOverview: personOverview(people.services.readings, segments),
    search: directory.search,
    getAccessReport: accessReports,
    getConsumerStates: (request, context) => store.getConsumerStates(request, context),
    listDeletionRequests: (_, context) => deliveryParts.deletions.list(context),
    dismissWebhookLoss: ({ id }, context) => losses.dismiss(id, context).then(() => ({})),
  };
}
