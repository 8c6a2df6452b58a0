import { expect, it } from 'vitest';
import { findMember } from '../../src/cli/status/find-member.js';
import { clusterView } from '../support/made-up-cluster.js';

const CLIENT_ADDRESSES = ['[2001:db8::a]:7400', '127.0.0.1:7490', 'db-3.example.org:7400'];
const members = clusterView({})
  .members.slice(0, CLIENT_ADDRESSES.length)
  .map((member, at) => ({ ...member, addresses: { ...member.addresses, client: CLIENT_ADDRESSES[at]! } }));

it.each([
  ['[2001:0DB8:0:0:0:0:0:000A]:7400', 0],
  ['[::ffff:127.0.0.1]:7490', 1],
  ['127.0.0.1:07490', 1],
  ['localhost:7490', 1],
  ['DB-3.Example.org.:7400', 2],
])('a node is found by another spelling of its address: %s', (text, at) => {
  expect(findMember(members, text)).toBe(members[at]);
});

it.each(['[2001:db8::a]:7499', '[2001:db8::a0]:7400', ''])('%j is no node', (text) => {
  expect(() => findMember(members, text)).toThrow('is not a node of this cluster');
});
