import { readFileSync } from 'node:fs';
import semver from 'semver';
import { expect, it } from 'vitest';

interface Locked {
  dev?: boolean;
  engines?: { node?: string };
}

const { engines, dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
const locked: Record<string, Locked> = JSON.parse(readFileSync('package-lock.json', 'utf8')).packages;
const oldestNode = semver.minVersion(engines.node)!;

/** Packages that drop a version of Node.js in a minor release, and their last release that is known to run on it. */
const LAST_FITTING = [{ name: '@aws-sdk/client-s3', nodeMajor: 20, version: '3.1199.0' }];

it('every locked package that users get runs on the oldest Node.js of `engines`', () => {
  const shipped = Object.entries(locked).filter(([, { dev }]) => !dev);
  expect(shipped.length).toBeGreaterThan(Object.keys(dependencies).length);
  const unfit = shipped.filter(([, one]) => !semver.satisfies(oldestNode, one.engines?.node ?? '*'));
  expect(unfit.map(([path, one]) => `${path} needs ${one.engines?.node}`)).toEqual([]);
});

it.each(LAST_FITTING)('the range of $name ends at $version', ({ name, nodeMajor, version }) => {
  expect(oldestNode.major, 'once `engines` is raised, lift the bound and delete this row').toBe(nodeMajor);
  expect(semver.subset(dependencies[name], `<=${version}`), dependencies[name]).toBe(true);
});
