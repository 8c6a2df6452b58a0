import { expect, it } from 'vitest';
import { isLocalConnection } from '../../../src/lib/network/local-connection.js';

it.each([
  ['127.0.0.1', '127.0.0.1', true],
  ['127.0.0.6', '10.0.0.1', true],
  ['::1', 'fd00::1', true],
  ['::ffff:127.0.0.1', '::ffff:10.0.0.1', true],
  ['10.0.0.1', '10.0.0.1', true],
  ['fd00::1', 'fd00::1', true],
  ['10.0.0.2', '10.0.0.1', false],
  ['10.0.0.2', '127.0.0.1', false],
  ['10.127.0.1', '10.0.0.1', false],
  ['::ffff:10.0.0.2', '::ffff:10.0.0.1', false],
  ['::12', 'fd00::1', false],
  ['127::1', 'fd00::1', false],
  [undefined, undefined, false],
])('a connection from %s to %s is local: %s', (remoteAddress, localAddress, isLocal) => {
  expect(isLocalConnection({ remoteAddress, localAddress })).toBe(isLocal);
});
