import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

it.each(['docker-compose.yml', 'deploy/docker-compose.postgres.yml'])(
  '%s limits the memory of each node',
  (file) => {
    const services: Record<string, { mem_limit?: string }> = parse(readFileSync(file, 'utf8'), {
      merge: true,
    }).services;
    const nodes = Object.entries(services).filter(([name]) => name.startsWith('ringfold-'));
    expect(new Set(nodes.map(([, node]) => node.mem_limit))).toEqual(new Set([`\${NODE_MEMORY:-1g}`]));
  },
);

it.each(['Dockerfile', 'deploy/systemd/ringfold.service'])('%s makes glibc return large buffers', (file) => {
  expect(readFileSync(file, 'utf8')).toMatch(/^(ENV |Environment=)MALLOC_MMAP_THRESHOLD_=65536$/m);
});
