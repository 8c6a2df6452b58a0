import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

it.each(['docker-compose.yml', 'deploy/docker-compose.postgres.yml'])(
  '%s gives each node as long to stop as systemd does',
  (file) => {
    const [, seconds] = /^TimeoutStopSec=(\d+)/m.exec(
      readFileSync('deploy/systemd/ringfold.service', 'utf8'),
    )!;
    const services: Record<string, { stop_grace_period?: string }> = parse(readFileSync(file, 'utf8'), {
      merge: true,
    }).services;
    const nodes = Object.entries(services).filter(([name]) => name.startsWith('ringfold-'));
    expect(new Set(nodes.map(([, node]) => node.stop_grace_period))).toEqual(new Set([`${seconds}s`]));
  },
);

it('the image gives a node an hour to check its store', () => {
  expect(readFileSync('Dockerfile', 'utf8')).toMatch(/^HEALTHCHECK .*--start-period=3600s /m);
});
