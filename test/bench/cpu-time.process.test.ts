import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { startSample } from '../../bench/cpu-time.js';

const BURNED_US = 300_000;
const BURN = `while (process.cpuUsage().user + process.cpuUsage().system < ${BURNED_US});`;
/** Starts one child that ends and one that stays, as PostgreSQL does with its backends. */
const SERVER = `
  const { spawn, spawnSync } = require('node:child_process');
  spawnSync(process.execPath, ['-e', '${BURN}']);
  spawn(process.execPath, ['-e', '${BURN} console.log(1); process.stdin.resume()'], { stdio: 'inherit' });`;

it.runIf(process.platform === 'linux')(
  "a sample has the CPU time of a server's running and ended children",
  async () => {
    const server = spawn(process.execPath, ['-e', SERVER], { stdio: ['pipe', 'pipe', 'inherit'] });
    onTestFinished(async () => {
      server.stdin.end();
      await once(server, 'close');
    });
    const endSample = startSample([server.pid!]);
    await once(server.stdout, 'data');
    const { serversCpuUs, clientCpuUs } = endSample(10);
    // Each process's time is rounded down to a tick.
    expect(serversCpuUs).toBeGreaterThan((1.9 * BURNED_US) / 10);
    expect(clientCpuUs).toBeLessThan(BURNED_US / 10);
  },
);

it('a sample has no CPU time of servers that cannot be read', () => {
  expect(startSample([])(1).serversCpuUs).toBeUndefined();
  expect(startSample([process.pid, -1])(1).serversCpuUs).toBeUndefined();
});
