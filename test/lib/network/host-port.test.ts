import { describe, expect, it } from 'vitest';
import {
  advertisableHost,
  canonicalAddress,
  formatHostPort,
  isLoopback,
  parseHostPort,
} from '../../../src/lib/network/host-port.js';

describe('host:port', () => {
  it.each([
    ['127.0.0.1:7400', '127.0.0.1', 7400],
    ['localhost:0', 'localhost', 0],
    ['node-1.example.org:65535', 'node-1.example.org', 65_535],
    ['[::1]:7400', '::1', 7400],
    ['[fe80::1%eth0]:1', 'fe80::1%eth0', 1],
  ])('is read and written: %s', (text, host, port) => {
    expect(parseHostPort(text)).toEqual({ host, port });
    expect(formatHostPort({ host, port })).toBe(text);
  });

  it.each([
    '',
    '7400',
    ':7400',
    'host',
    'host:',
    'host:x',
    'host:65536',
    '::1:7400',
    'a b:1',
    'http://host:1',
    '[]:1',
    '[1:2]:1',
    '[::1%]:1',
  ])('is not: %j', (text) => {
    expect(parseHostPort(text)).toBeUndefined();
  });
});

describe('an IP address has one text', () => {
  it.each([
    ['[FD00:0:0::0001]:7403', '[fd00::1]:7403'],
    ['[0:0:0:0:0:0:0:1]:7400', '[::1]:7400'],
    ['[::1%lo]:7400', '[::1]:7400'],
    ['[FE80::1%Ethernet_2]:7400', '[fe80::1%Ethernet_2]:7400'],
    ['[::FFFF:10.0.0.1]:1', '10.0.0.1:1'],
    ['[0:0:0:0:0:ffff:a00:1]:1', '10.0.0.1:1'],
    ['127.1:1', '127.0.0.1:1'],
    ['Node-1.example.org:1', 'Node-1.example.org:1'],
    ['1.2.3.4.5:1', '1.2.3.4.5:1'],
  ])('%s: %s', (written, canonical) => {
    expect(canonicalAddress(written)).toBe(canonical);
  });
});

it.each(['localhost', 'LocalHost.', '127.9.8.7', '127.1', '::1', '0:0::1', '::1%lo', '::ffff:127.0.0.1'])(
  'only this machine reaches %s',
  (host) => expect(isLoopback(host)).toBe(true),
);

it.each(['localhost.example.org', '128.0.0.1', '::2', '0.0.0.0', '::', '::ffff:10.0.0.1'])(
  'others may reach %s',
  (host) => expect(isLoopback(host)).toBe(false),
);

it('some hosts mean nothing to other machines', () => {
  for (const host of [
    '0.0.0.0',
    '::',
    '0::0',
    '::ffff:0.0.0.0',
    'fe80::1%eth0',
    'node:7400',
    '10.0.0.1:0',
    'a b',
    '',
  ])
    expect(advertisableHost(host), host).toBeUndefined();
  expect(advertisableHost('[FD00::1]')).toBe('fd00::1');
  expect(advertisableHost('node-1')).toBe('node-1');
});
