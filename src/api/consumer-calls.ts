/** The entries in the table of calls for consumers. */
import {
  changeConsumerCodec,
  finishEventsCodec,
  listConsumersCodec,
  takeEventsCodec,
} from '../codec/wire/consume.js';
import { call } from './call.js';
import { filterDeliveries, filterOutcomes, filterViews, needToTake } from './consumer-rights.js';

export const CONSUMER_CALLS = {
  takeEvents: call({
    kind: 'long_poll',
    retry: 'safe',
    codec: takeEventsCodec,
    route: 'any_node',
    right: needToTake,
    filter: filterDeliveries,
  }),

  finishEvents: call({
    kind: 'command',
    retry: 'safe',
    codec: finishEventsCodec,
    route: 'any_node',
    right: (caller, { consumer }) => caller.need('consumers', consumer),
    rightToSend: (caller) => caller.needAny('consumers'),
    filter: filterOutcomes,
    exchangeField: 20,
  }),

  listConsumers: call({
    kind: 'report',
    codec: listConsumersCodec,
    route: 'any_node',
    right(caller) {
      if (caller.rights.consumers.length === 0) caller.needOperate();
    },
    filter: filterViews,
  }),

  changeConsumer: call({
    kind: 'command',
    codec: changeConsumerCodec,
    route: 'any_node',
    right(caller, { consumer }) {
      if (!caller.rights.operate) caller.need('consumers', consumer);
    },
  }),
};
