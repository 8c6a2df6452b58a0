// Stands in for KurrentDB's Atom feed of the category `basket`: two pages, each with its newest event first.
import { createServer } from 'node:http';

const STREAM = 'http://127.0.0.1:2113/streams/%24ce-basket';

const entryOf = (eventNumber) => ({
  eventId: `00000000-0000-4000-8000-00000000000${eventNumber}`,
  eventType: 'ItemAdded',
  eventNumber,
  data: JSON.stringify({ sku: `tea-${eventNumber}` }),
  streamId: 'basket-1',
  isJson: true,
  positionEventNumber: eventNumber,
  positionStreamId: '$ce-basket',
  updated: '2026-03-02T10:00:00.1234567Z',
});

createServer(({ url }, response) => {
  const isHead = !url.includes('/backward/');
  const links = [{ uri: STREAM, relation: 'self' }];
  if (isHead) links.push({ uri: `${STREAM}/1/backward/2`, relation: 'next' });
  const entries = (isHead ? [3, 2] : [1, 0]).map(entryOf);
  response.end(
    JSON.stringify({ id: STREAM, streamId: '$ce-basket', headOfStream: isHead, links, entries }, null, 2),
  );
}).listen(2113, '127.0.0.1', () => console.log('listening'));
