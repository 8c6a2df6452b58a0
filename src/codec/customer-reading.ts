import type { CustomerReading, WantedCustomer } from '../core/customer-reading.js';
import { RingfoldError } from '../core/errors.js';
import { ringfold } from './generated/messages.js';
import { coding } from './method.js';
import { batchOfEncoded, type ListCodec } from './wire/batch.js';
import { readCodec } from './wire/read.js';

const { internal } = ringfold;

function wantedToWire({ customerId, streams }: WantedCustomer): ringfold.internal.IWantedCustomer {
  return { customerId, streams: [...streams] };
}

function wantedFromWire({ customerId, streams }: ringfold.internal.WantedCustomer): WantedCustomer {
  return {
    customerId,
    streams: streams.map(({ aggregateType, withState, eventsFrom }) => ({
      aggregateType: aggregateType!,
      withState: withState!,
      eventsFrom: eventsFrom ?? undefined,
    })),
  };
}

function readingToWire({
  heads,
  contents,
  codeFingerprint,
}: CustomerReading): ringfold.internal.ICustomerReading {
  return {
    codeFingerprint,
    heads: [...heads],
    contents: contents.map(({ aggregateType, state, stateVersion, events }) => ({
      aggregateType,
      state,
      stateVersion,
      events: events && readCodec.response.encode({ events, lastRevision: undefined }),
    })),
  };
}

function readingFromWire({
  heads,
  contents,
  codeFingerprint,
}: ringfold.internal.CustomerReading): CustomerReading {
  return {
    ...(codeFingerprint > 0 && { codeFingerprint }),
    heads: heads as ringfold.internal.CustomerReading.Head[],
    contents: contents.map(({ aggregateType, state, stateVersion, events }) => ({
      aggregateType: aggregateType!,
      state: state ?? undefined,
      stateVersion: stateVersion!,
      events: events == null ? undefined : readCodec.response.decode(events).events,
    })),
  };
}

export const readCustomerCodec = {
  request: coding(internal.WantedCustomer, wantedToWire, wantedFromWire),
  response: coding(internal.CustomerReading, readingToWire, readingFromWire),
};

const LEFT_OUT = new RingfoldError('UNAVAILABLE', 'ask for this customer again');

export const readCustomersCodec: ListCodec<WantedCustomer, CustomerReading> = {
  request: {
    encode: batchOfEncoded,
    decode: (bytes) => internal.WantedCustomers.decode(bytes).customers.map(wantedFromWire),
  },
  response: coding(
    internal.CustomerReadings,
    (results) => ({
      results: results.map((one) => (one instanceof RingfoldError ? {} : { reading: readingToWire(one) })),
    }),
    ({ results }) => results.map(({ reading }) => (reading ? readingFromWire(reading) : LEFT_OUT)),
  ),
};
