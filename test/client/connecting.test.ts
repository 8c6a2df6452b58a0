import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { waitUntil } from '../support/wait-until.js';

const TURNS = 10;
const SOCKETS_PER_TURN = 20;

describe('an attempt to connect to a port that says nothing', () => {
  it('ends when the client is closed, and no connection of others does', async () => {
    const accepted: Socket[] = [];
    const server = createServer((socket) => accepted.push(socket.on('error', () => undefined).resume()));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      for (const socket of [...accepted, ...others]) socket.destroy();
      server.close();
    });
    const { port } = server.address() as AddressInfo;

    const client = connect({ address: `127.0.0.1:${port}` });
    const lookup = client.get('ana').catch((error) => error.code);
    // Made in every microtask in which the client may make its own.
    const others: Socket[] = [];
    for (let turn = 0; turn < TURNS; turn++) {
      for (let made = 0; made < SOCKETS_PER_TURN; made++) {
        others.push(connectSocket(port, '127.0.0.1').on('error', () => undefined));
        await undefined;
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    await waitUntil(() => accepted.length === others.length + 1, 'all are connected');

    await client.close();
    expect(await lookup).toBe('CLOSED');
    const ports = new Set(others.map(({ localPort }) => localPort));
    const own = accepted.find(({ remotePort }) => !ports.has(remotePort))!;
    await waitUntil(() => own.closed, 'the connection of the client has ended');
    expect(accepted.filter(({ closed }) => closed)).toEqual([own]);
  });

  it('does not go on after the client was closed at once', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const made: Socket[] = [];
    const note = (message: unknown) => made.push((message as { socket: Socket }).socket);
    subscribe('net.client.socket', note);
    onTestFinished(() => void unsubscribe('net.client.socket', note));
    const client = connect({ address: `127.0.0.1:${port}` });
    const lookup = client.get('ana').catch((error) => error.code);
    await client.close();
    expect(await lookup).toBe('CLOSED');
    for (let turn = 0; turn < TURNS; turn++) await new Promise((resolve) => setImmediate(resolve));
    expect(made.map(({ remotePort }) => remotePort)).not.toContain(port);
  });
});
