import { insertAfter, replace } from '../mutant.js';
import { NEW_APPEND_ID, type PlantedBug } from './planted-bug.js';

/** Bugs that make a consumer skip an event, or repeat its effects. */
export const CONSUMER_BUGS: readonly PlantedBug[] = [
  {
    name: 'the position of a consumer passes events that nobody has finished',
    patches: [
      replace(
        'src/partition/consumers/delivery-window.ts',
        'this.reached = end; return this.reached;',
        'this.reached = end; return end;',
      ),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
  {
    name: 'a new leader does not know which events a consumer has handled',
    patches: [
      replace(
        'src/partition/consumers/stream-state-rows.ts',
        'row === undefined ? UNKNOWN_STREAM : decodeConsumedStream(row)',
        'UNKNOWN_STREAM',
      ),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
  {
    name: 'the writes of a handler get a new append id at every attempt',
    patches: [
      replace(
        'src/service/consumers/consumer-group.ts',
        '.write(write,',
        `.write({ ...write, appendId: ${NEW_APPEND_ID} },`,
      ),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
  {
    name: 'a new leader does not resume the pending work of a consumer',
    patches: [
      insertAfter('src/partition/consumers/consumer-run.ts', 'resumeAll(): Promise<void> {', 'return;'),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
  {
    name: 'several handlers work on one customer at a time',
    patches: [
      insertAfter(
        'src/partition/consumers/customer-lanes.ts',
        'add(customerId: string, item: WorkItem | DueStream): void {',
        'this.lanes.delete(customerId);',
      ),
    ],
    caughtBy: ['consumed', 'crash', 'assertion'],
    world: 'manyConsumers',
  },
  {
    name: 'a failed event counts as handled',
    patches: [
      insertAfter(
        'src/partition/consumers/dispatcher.ts',
        'keep(task: Task, stream: ConsumedStream, onFinished: OnFinished): void {',
        'if (stream.waiting?.attempts > 0) stream = { ...stream, nextRevision: stream.nextRevision + 1 };',
      ),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
  {
    name: 'a timer overtakes events that the consumer has not read yet',
    patches: [
      insertAfter(
        'src/partition/consumers/event-reader.ts',
        'firstUnread(name: StreamName, fromRevision: number): Promise<number | undefined> {',
        'return undefined;',
      ),
    ],
    caughtBy: ['consumed'],
    world: 'manyConsumers',
  },
];
