import type { WriteRequest } from '../../../src/core/customer-store.js';
import { UNKNOWN_STREAM } from '../../../src/core/stream/consumed-stream.js';
import { ConsumedStreams, idOf } from '../../../src/partition/consumers/consumed-streams.js';
import { Consumption } from '../../../src/partition/consumers/consumption.js';
import { Dispatcher } from '../../../src/partition/consumers/dispatcher.js';
import { EventReader } from '../../../src/partition/consumers/event-reader.js';
import { Lanes } from '../../../src/partition/consumers/lanes.js';
import { Window } from '../../../src/partition/consumers/window.js';
import { Consumers } from '../../../src/service/consumers/consumers.js';
import { patchMethod } from '../patch-method.js';
import type { PlantedBug } from './planted-bug.js';
import { manyConsumers } from './worlds.js';

/** Mistakes by which an event leads to nothing, or to too much. */
export const CONSUMER_BUGS: readonly PlantedBug[] = [
  {
    name: 'the position of a consumer passes events that nobody has finished',
    plant: () =>
      patchMethod(Window.prototype, 'position', (position) => {
        return function (end) {
          position.call(this, end);
          return end;
        };
      }),
    caughtBy: ['consumed'],
    seedsMax: 10,
    adjust: manyConsumers,
  },
  {
    name: 'a new leader does not know which events a consumer has dealt with',
    plant: () =>
      patchMethod(ConsumedStreams.prototype, 'get', () => {
        return function (name) {
          const id = idOf(name);
          return (this.changed.get(id) ?? this.underWay.get(id))?.stream ?? UNKNOWN_STREAM;
        };
      }),
    caughtBy: ['consumed'],
    seedsMax: 10,
    adjust: manyConsumers,
  },
  {
    name: 'what an event leads to has another name at every attempt',
    plant: writesAreNamedAnew,
    caughtBy: ['consumed'],
    seedsMax: 20,
    adjust: manyConsumers,
  },
  {
    name: 'a new leader leaves undone what events have led to',
    plant: () => patchMethod(Consumption.prototype, 'resumeAll', () => async () => undefined),
    caughtBy: ['consumed'],
    seedsMax: 20,
    adjust: manyConsumers,
  },
  {
    name: 'several processes are busy with a customer at a time',
    plant: () =>
      patchMethod(Lanes.prototype, 'add', (add) => {
        return function (customerId, piece) {
          this.lanes.delete(customerId);
          add.call(this, customerId, piece);
        };
      }),
    caughtBy: ['consumed', 'crash', 'assertion'],
    seedsMax: 10,
    adjust: manyConsumers,
  },
  {
    name: 'an event that a consumer has failed for counts as dealt with',
    plant: () =>
      patchMethod(Dispatcher.prototype, 'keep', (keep) => {
        return function (task, { waiting, nextRevision, ...stream }) {
          const isFailed = waiting !== undefined && waiting.attempts > 0;
          const next = isFailed ? nextRevision + 1 : nextRevision;
          return keep.call(this, task, { ...stream, waiting, nextRevision: next });
        };
      }),
    caughtBy: ['consumed'],
    seedsMax: 10,
    adjust: manyConsumers,
  },
  {
    name: 'a timer overtakes events that the consumer has not read yet',
    plant: () => patchMethod(EventReader.prototype, 'firstUnread', () => async () => undefined),
    caughtBy: ['consumed'],
    seedsMax: 20,
    adjust: manyConsumers,
  },
];

function writesAreNamedAnew(): () => void {
  let count = 0;
  return patchMethod(Consumers.prototype, 'groupOptions', (groupOptions) => {
    return function () {
      const { write, ...options } = groupOptions.call(this);
      const renamed = (request: WriteRequest) => {
        const appendId = Buffer.alloc(16);
        appendId.writeUInt32BE(++count);
        return write({ ...request, appendId });
      };
      return { ...options, write: renamed };
    };
  });
}
