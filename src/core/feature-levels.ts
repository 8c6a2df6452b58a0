import { RingfoldError } from './errors.js';

/**
 * Data that older nodes cannot read is written only after the cluster record says that all members know it (`ringfold
 * upgrade`). Level 1 is the first release.
 */
export const FEATURE_LEVELS = {
  /** Terms carry marks, so that positions of another history are noticed. */
  historyMarks: 2,
  /** Appends carry the time at which their events were received, and rows record whether the caller gave a time. */
  stampedAppends: 2,
  /** Histories from an export or a backup are stored as they were. */
  restoredHistories: 2,
  /** Customers have values, and one append may go to several streams. */
  customerValues: 3,
  /** Indexes and projections are kept. */
  views: 3,
  /** Partitions are split, and replicas are placed by hand. */
  partitionSplits: 4,
  /** Streams of some aggregates keep their latest events only. */
  retention: 4,
  /** Consumers share events, and store their results. */
  consumers: 5,
  /** The record has accounts, and tombstones say who removed a stream. */
  accounts: 6,
  /** Orders of the built-in customer have items. */
  orderItems: 7,
  /** The built-in customer has the event `refund-corrected`. */
  refundCorrections: 7,
  /** Events that an import stores are marked as imported. */
  importedEvents: 7,
  /** Every node has the built-in indexes that compare normal forms, so their earlier versions can go. */
  normalKeys: 7,
  /** Expiring totals carry the times of their events, so that they expire in all partitions at once. */
  totalRuns: 7,
  /** A consumer's filter can change. */
  consumerFilters: 7,
  /** Ids in an HTTP feed are compressed when they would not fit a header. */
  shortCheckpoints: 7,
  /** Restored values keep their versions, and exports have the append ids of value writes. */
  keptVersions: 7,
  /** Backups hold rows, and a restore brings back consumers, totals, accounts, versions and append ids. */
  rowBackups: 7,
  /** Entries and rows go to a write-ahead log, which older software would ignore. */
  writeAheadLog: 7,
  /** Confirmations of a leader carry a promise not to vote, so that it can read without asking again. */
  readLeases: 7,
  /** A value of a stored event can be replaced. */
  redactions: 7,
  /** Reserved aggregates hold identifiers, links and write keys. Older software would show them to callers. */
  reservedAggregates: 7,
  /** Segments are kept in reserved aggregates, and an append can depend on the customer's other streams. */
  segments: 7,
  /** A write can depend on its customer not having been removed since a position. */
  removalGuards: 8,
  /** The record of the last backup names the other clusters in its repository. */
  sharedRepositories: 8,
  /**
   * The removal of a person is recorded until it is finished, so that a retry finds the remaining customers by any id
   * or identifier of the person.
   */
  removalRecords: 8,
  /**
   * A link that only a browser has claimed is marked. Older software would neither confirm it nor let another link
   * replace it.
   */
  unconfirmedLinks: 8,
  /** A segment's definition records its paths in `initial`, and one node evaluates all customers of a person. */
  segmentModels: 8,
  /** Nodes fold each other's streams while their models differ. */
  standIns: 8,
  /** A node can list one person of a segment. Older software would answer with the first page. */
  memberLookups: 8,
  /** Owners compute the figures for the list of persons. */
  personScans: 8,
  /** Accounts can have rights for single event types, for links, for segments and for writing values. */
  narrowRights: 8,
  /** Replicas keep a journal of changed customers. Older software would never clear its rows. */
  journal: 8,
  /** Every owner knows all fields of a write, so the node that forwards it need not check it. */
  directWrites: 8,
  /** An owner returns the states that consumers keep for one customer. */
  consumerStates: 8,
  /** A node forwards several lookups in one call. */
  lookupRuns: 8,
  /** Placement spreads votes over zones even if that loads nodes unevenly. */
  zonesBeforeBalance: 8,
  /** The built-in customer can keep reports, void orders and correct cancellations, and has the index `payment`. */
  ledger: 8,
  /** The built-in customer has traits, and the reserved aggregate `$profile` keeps the times of statements. */
  profiles: 8,
  /** Conditions compare numbers, times, addresses and tags by meaning, and know times relative to now. */
  meanings: 8,
  /** Accounts list people, and the record has the key of the console's sessions. */
  signIn: 8,
  /** A write key can take a vendor's webhooks, and the vendors' requests to delete customers are listed. */
  webhooks: 8,
  /** A link that rests on a contact or a device is marked. Older software would neither confirm nor end it. */
  provisionalLinks: 9,
  /** A removal suppresses the person's sales, and indexes find vendors' customer numbers and the payers of sales. */
  removedSales: 9,
  /** An address of the built-in customer can have an empty street, city or country. Older software would refuse it. */
  partialAddresses: 9,
  /** An import leaves the tags of a dated list to the node. Older software would refuse them. */
  statedTags: 9,
  /** The ledger keeps failed refunds and won disputes. Older software would count their money again. */
  reversals: 9,
  /** An owner returns the heads of all streams of a customer in one call. */
  readings: 9,
  /**
   * A claim on an identifier can create a customer whose id the caller chose. Older software would complete the claim
   * even after that customer's removal.
   */
  namedClaims: 9,
  /** An owner says what appends would do, without storing them. */
  appendChecks: 9,
  /** A sale with unfinished steps is marked, and the leader of its partition finishes it. */
  saleMarks: 10,
  /** A node sends several searches for single keys in one call. */
  searchRuns: 10,
  /** A node reuses the segments' definitions for a lease. Older software would change them without waiting for it. */
  definitionLeases: 10,
  /** Lost webhooks are listed in a reserved aggregate, which older software does not know. */
  storedLosses: 10,
  /** A webhook key records its sites. Older software lacks that event. */
  webhookSites: 10,
  /** Reports and write keys can bring history, and an append with guards can be marked as imported. */
  declaredHistory: 10,
  /** The name on a sale is marked, and counts only while there is no other. Older software would fold it like any name. */
  billingNames: 10,
  /** An email address can be deleted. Older software would take the event's placeholder for an address. */
  deletedEmails: 10,
  /** A removal records its scope, and `restore --customer` lifts its suppressions. Older software lacks these events. */
  liftings: 10,
  /** A customer's identity records what a vendor has deleted. Older software lacks that event. */
  deletionCauses: 10,
  /** `$profile` keeps each source's answers about a consent. Older software would restate a yes that is only repeated. */
  consentSources: 10,
  /** No node drops old tags from a state any more, so the index `tag` and the segments are built again. */
  keptTags: 10,
  /** Every node drops the time of a voided order from a state, so the index `last-order` is built again. */
  orderTimes: 10,
  /** A browser's key can drop crawlers. Older software would store their messages. */
  crawlerFilters: 10,
  /** A removal can depend on the revisions of all its customer's streams, so that visitors can expire. */
  visitorExpiry: 10,
  /** A condition can ask whether a person is known. */
  knownPersons: 10,
  /** A former email address passes to its next user. Older software does not know the events that record that. */
  addressHandovers: 10,
  /** An order that is trashed before the store has it leaves a tombstone. Older software lacks that event. */
  orderTombstones: 10,
  /** Two orders of one shop can share a number. Older software would take them for one, and void the second. */
  namesakes: 10,
  /** The record has the fingerprints of the model's folds. Older software lacks that command. */
  foldFingerprints: 10,
  /** A consumer's refused write is delivered to its program. Older software would deliver it as a timer. */
  refusedWrites: 10,
  /** The indexes that writes search are built without a query. An older store starts that work only when it is upgraded. */
  eagerIndexes: 11,
  /** Nodes ask each other how far their indexes are built. Older software lacks that call. */
  buildSurveys: 11,
  /** Nodes mark their starts, and store those of the others. Older software marks none, so it would pass for an old copy. */
  diskWitnesses: 11,
  /** An opt-out by address is kept with the address. Older software lacks that event. */
  addressOptOuts: 11,
  /** A mark can ask the cluster to weigh a customer's consents again. Older software does not know that task. */
  consentMarks: 11,
} as const;

/** The highest level that this software knows. New clusters and their data directories start at it. */
export const FEATURE_LEVEL = 12;

/** The level of the previous release, and the lowest at which a node runs. An older store is raised to it at the start. */
export const PREVIOUS_LEVEL = FEATURE_LEVEL - 1;

/** The error of a node that has found a running node below the previous level, and does not start. */
export function olderNodeRuns(address: string, featureLevel: number): RingfoldError {
  return new RingfoldError(
    'INVALID_CONFIGURATION',
    `the node at ${address} runs an older release at feature level ${featureLevel}, and this release can only run ` +
      `beside nodes at level ${PREVIOUS_LEVEL}. The cluster is unchanged. To upgrade it, make a backup with the older ` +
      'release, stop all nodes, and then start them with this one',
    { details: { address, featureLevel } },
  );
}

/**
 * @param what the cluster cannot do
 * @throws INVALID_ARGUMENT below the needed level
 */
export function checkFeatureLevel(level: number, needed: number, what: string): void {
  if (level >= needed) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `this cluster cannot ${what} yet: run \`ringfold upgrade\` once all its nodes have the new software`,
    { details: { featureLevel: level, neededFeatureLevel: needed } },
  );
}
