import { readFileSync } from 'node:fs';
import semver from 'semver';
import { expect, it } from 'vitest';

interface Locked {
  dev?: boolean;
  engines?: { node?: string };
}

const { engines, dependencies, peerDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
const locked: Record<string, Locked> = JSON.parse(readFileSync('package-lock.json', 'utf8')).packages;
const oldestNode = semver.minVersion(engines.node)!;

it('every locked package that users get runs on the oldest Node.js of `engines`', () => {
  const shipped = Object.entries(locked).filter(([, { dev }]) => !dev);
  expect(shipped.length).toBeGreaterThan(Object.keys(dependencies).length);
  const unfit = shipped.filter(([, one]) => !semver.satisfies(oldestNode, one.engines?.node ?? '*'));
  expect(unfit.map(([path, one]) => `${path} needs ${one.engines?.node}`)).toEqual([]);
});

it('lets users install later releases of the S3 client', () => {
  expect(semver.satisfies('3.9999.0', dependencies['@aws-sdk/client-s3'])).toBe(true);
});

// DuckDB's releases end in `-r.N`, which semver takes for a prerelease. Only for `*` does npm accept those of any version.
it('lets users install later releases of DuckDB', () => {
  expect(peerDependencies['@duckdb/node-api']).toBe('*');
});
