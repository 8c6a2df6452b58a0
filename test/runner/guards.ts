/**
 * What Ringfold promises, and the tests in the gate that guard each promise. guards.test.ts fails if a guard leaves
 * the gate, or if the README gains a guarantee or a command without one. Make a slow guard faster; do not move it.
 * gate-files.ts lists the gate's other files.
 */

/** A file in `test/` without its tier's ending, and a text that it contains, usually the name of a test. */
export type Guard = readonly [file: string, text: string];
type Guards = Readonly<Record<string, readonly [Guard, ...Guard[]]>>;

const SIMULATION: Guard = ['sim/ringfold', 'keeps its promises in every seed'];
const DEMO: Guard = ['cli/demo', 'suggests commands that work'];
const CLUSTER: Guard = ['cli/local-cluster', 'makes one cluster of real processes'];
const COMPOSE: Guard = ['deploy/compose', 'starts a cluster that has all that was appended'];

/** By the bold words under "Guarantees" in the README. */
export const GUARANTEES: Guards = {
  'Acknowledged writes are durable': [
    ['adapters/storage/syncs', 'syncs the log before it answers an append'],
    ['adapters/storage/syncs', 'syncs LevelDB before it overwrites'],
    ['adapters/storage/write-ahead-log', 'serves the appends that only its log has'],
    ['adapters/storage/storage-against-map', 'the real storage agrees with a map'],
    ['engines/raft/commit/power-loss', 'lose nothing that was acknowledged'],
    ['engines/raft/cluster/two-disks', 'acknowledge no write from one disk'],
    ['engines/raft/cluster/old-copies', 'elects nobody with a node that lacks acknowledged writes'],
    ['engines/postgres/tenures', 'is not acknowledged unless it is stored'],
    SIMULATION,
  ],
  'Lookups are never stale': [
    ['scenarios/read-leases', 'ends before the promises by the margin for drift'],
    ['engines/postgres/tenures', 'serves no stale read after a pause'],
    ['client/cache/staleness', 'shows nothing older than it may'],
    SIMULATION,
  ],
  'A person is read at one moment': [
    ['features/reading/one-moment', 'give one set of heads'],
    ['sim/readings/readings', 'each answer about a person is of one moment'],
  ],
  'Retries are safe': [
    ['contract/append', 'gets the first answer again and writes nothing'],
    ['contract/reused-append-ids', 'answers its retry'],
    ['client/unknown-outcomes', 'is not denied by'],
    ['engines/postgres/tenures', 'is stored once if its commit has landed'],
    ['tools/import/lost-answers', 'counts orders, refunds and corrections'],
    SIMULATION,
  ],
  'A unique index gives a key to one customer': [
    ['sim/keys/keys', 'no two customers ever have one key'],
    ['contract/unique-keys', 'gives a key to one of a thousand callers'],
  ],
  'An order counts once': [
    ['features/reports/law', 'every reader gives the sums'],
    ['features/reports/law-under-faults', 'each statement counts wholly or not at all'],
    ['features/reports/entrances', 'counts orders once that are tracked while they are imported'],
  ],
  "Removed data leaves the nodes' disks within a minute": [
    ['scenarios/erasure-rounds', 'leaves all disks in the promised time'],
    ['scenarios/late-erasure', 'a follower whose round hangs is late'],
  ],
};

/** The README's commands, except for the ones that `follow_readme` in `.ci/run` runs itself. */
export const COMMANDS: Guards = {
  'npm run demo': [DEMO],
  'ringfold cluster --nodes 3': [CLUSTER],
  'ringfold append carol tagged \'{"tag":"vip"}\' --address 127.0.0.1:7410': [CLUSTER],
  'kill -9 PID': [CLUSTER],
  'ringfold get carol': [CLUSTER],
  'ringfold status': [CLUSTER],
  'docker compose up --wait': [COMPOSE],
  'docker compose exec ringfold-1 ringfold status': [COMPOSE],
  'ringfold segments why lapsed ana': [DEMO],
};

/** From the README's other sections, and from the upgrade guide. */
export const OTHER_PROMISES: Guards = {
  'Two nodes take over from a third within two seconds': [
    ['engines/raft/cluster/failover', 'every partition is writable again'],
    ['sim/failover', 'have another leader after one and a half election timeouts'],
  ],
  'A sick node steps aside': [
    ['sim/liveness/liveness', 'and names the node'],
    ['scenarios/sick-nodes', 'hands over, frees its callers'],
  ],
  'Bulk work yields to lookups, and keeps its order': [
    ['scenarios/changes-during-a-yield', 'has yielded gives the right result'],
    ['server/grpc/command-order', 'but no read and no other connection'],
  ],
  'Nodes can keep the data in PostgreSQL': [
    ['engines/postgres/contract', 'through pgbouncer'],
    ['engines/postgres/tenures', 'cannot write'],
    ['engines/postgres/tenures', 'appends nothing behind the gap'],
    ['engines/postgres/lost-commits', 'refuse positions from the lost part'],
  ],
  'The cluster key encrypts the traffic between nodes': [
    ['adapters/grpc-peer/encryption', "shows no customer's text"],
    ['adapters/grpc-peer/encryption', 'refuses a plain opener'],
    ['adapters/grpc-peer/encryption', 'says nothing to a plain listener'],
  ],
  'Without accounts, a node serves only its own machine': [
    ['server/other-machine', 'can neither export nor make the first account'],
    ['server/own-machine', 'simulateOtherMachine'],
  ],
  'An account can do only what it was granted': [
    ['server/grpc/access-table', 'it.each(Object.keys({ ...DATA_CALLS, ...DATA }))'],
    ['server/grpc/access-table', 'has a row for every operation of the HTTP API'],
    ['server/http/sign-in', 'has the rights and masks of its account'],
  ],
  'A removed person leaves the disks and the backups, and stays out': [
    ['features/identity/person-erasure', 'leaves nothing in any file'],
    ['adapters/storage/write-ahead-log', 'a removed customer leaves all files'],
    ['partition/erasure/erasure-receipt', 'confirm only when no file has the text'],
    ['tools/backup/removals', 'gives the same answers with the removal log and after a scrub'],
    ['sim/people', 'erasure and segments keep their laws'],
  ],
  "A segment's entries and all removals reach your URL": [
    ['tools/forward/forward', 'sends who has entered'],
    ['tools/forward/forward', 'keeps a removal through downtime and refusals'],
    ['tools/forward/identity-removal', 'posts the removal of each stream'],
  ],
  'The stores, backups and programs of earlier releases keep working': [
    ['compat/first-release-stores', 'is served as it was'],
    ['compat/import-after-upgrade', 'files that commit 4faa682 has imported'],
    ['compat/split-keys', 'has every row right after a start'],
    ['compat/frozen-shops', 'a killed directory of level %i opens whole'],
    ['compat/frozen-shops', 'a schema of level %i opens whole'],
    ['compat/frozen-shops', 'a chain of backups of level %i is restored whole'],
    ['compat/frozen-indexes', 'are built without a query after the start'],
    ['compat/typed-programs', 'compile against the published declarations'],
    ['compat/typed-programs', 'its examples run'],
    ['compat/typed-programs', 'its client and its command work with a new node'],
  ],
  'A cluster serves requests during an upgrade': [
    ['compat/rolling-upgrade', 'on the embedded engine'],
    ['compat/rolling-upgrade', 'on PostgreSQL'],
    ['compat/older-nodes', 'refuses to start or to join'],
  ],
  'The gate runs these guards': [['runner/tiers', 'the gate runs each file that is named for it']],
};

/** The five ideas of docs/internals/architecture.md. These guards stay in `npm test`. */
export const IDEAS: Guards = {
  gossip: [['adapters/swim/gossip', 'nodes find each other through one address']],
  ring: [
    ['adapters/hashring-ring', 'prefers the nodes clockwise from a key'],
    ['core/cluster/placement', 'has all nodes lead about as much'],
  ],
  log: [
    ['engines/raft/consensus/figure-2', 'deletes an entry that conflicts'],
    ['contract/append', 'numbers events from 0 without gaps'],
  ],
  fold: [['contract/lookup', 'sees the state at any revision and at any time']],
  client: [
    ['client/route-updates', 'a client knows the owner of every part'],
    ['client/exchange-stream', 'sends a burst in several messages'],
  ],
};
