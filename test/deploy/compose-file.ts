import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';

/** A service as docker-compose.yml and the image that it is built into have it. */
export interface ComposeService {
  name: string;
  /** Entry point and command. */
  command: readonly string[];
  environment: Record<string, string>;
  /** Undefined if it is turned off. */
  healthcheck: Healthcheck | undefined;
  /** The name of a volume or a directory of the host, and where it is mounted. */
  volumes: readonly { volume: string; path: string }[];
  ports: readonly { host: string; hostPort: number; port: number }[];
  restart: string | undefined;
  workingDirectory: string | undefined;
  /** The condition for each service that it waits for. */
  dependsOn: Record<string, string>;
}

interface Healthcheck {
  command: readonly string[];
  timeoutMs: number;
}

export interface ComposeFile {
  /** The services with Ringfold's image, sorted by name. */
  services: ComposeService[];
  others: ComposeService[];
  volumes: string[];
}

interface RawService {
  image: string;
  entrypoint?: string[] | null;
  command?: string[] | null;
  environment: Record<string, string>;
  volumes?: (string | { type: string; source: string; target: string })[];
  ports?: (string | { host_ip: string; published: string; target: number })[];
  healthcheck?: { test?: string[]; disable?: boolean };
  depends_on?: Record<string, { condition: string }>;
  restart?: string;
  working_dir?: string;
}

interface RawFile {
  services: Record<string, RawService>;
  volumes?: Record<string, unknown>;
}

type Variables = Readonly<Record<string, string | undefined>>;

/** Docker's default. */
const HEALTHCHECK_TIMEOUT_MS = 30_000;

/** Reads a file and its overrides. compose-config.process.test.ts compares the result with Compose's own. */
export function readComposeFiles(paths: readonly string[], variables: Variables = {}): ComposeFile {
  const revive = (_: unknown, value: unknown) =>
    typeof value === 'string' ? interpolate(value, variables) : value;
  // The step through JSON copies what YAML's anchors share, so that no text is interpolated twice.
  const files = paths.map(
    (path): RawFile => JSON.parse(JSON.stringify(parse(readFileSync(path, 'utf8'), { merge: true })), revive),
  );
  const services: RawFile['services'] = {};
  for (const [name, raw] of files.flatMap((file) => Object.entries(file.services))) {
    const earlier = services[name];
    const environment = { ...earlier?.environment, ...raw.environment };
    const volumes = [...(earlier?.volumes ?? []), ...(raw.volumes ?? [])];
    services[name] = { ...earlier, ...raw, environment, volumes };
  }
  return composeFileOf({ ...files[0], services }, dirname(paths[0]!));
}

/** @param directory where relative paths start */
export function composeFileOf({ services, volumes = {} }: RawFile, directory: string): ComposeFile {
  const all = Object.keys(services)
    .sort()
    .map((name) => serviceOf(name, services[name]!, directory));
  const own = all.filter(({ name }) => services[name]!.image === 'ringfold');
  return {
    services: own,
    others: all.filter((one) => !own.includes(one)),
    // Compose leaves out a volume that no service mounts.
    volumes: Object.keys(volumes)
      .filter((name) => all.some((one) => one.volumes.some(({ volume }) => volume === name)))
      .sort(),
  };
}

/** Replaces `${NAME:-default}`, `${NAME:+if set}` and `${NAME:?what to do}`. One may contain another. */
function interpolate(text: string, variables: Variables): string {
  return text.replace(
    /\$\{(\w+):([-+?])((?:\$\{[^}]*\}|[^}])*)\}/g,
    (_, name: string, operator: string, rest: string) => {
      if (!variables[name] && operator === '?')
        throw new Error(`required variable ${name} is missing a value`);
      if (operator === '+') return variables[name] ? rest : '';
      return variables[name] || interpolate(rest, variables);
    },
  );
}

function serviceOf(name: string, raw: RawService, directory: string): ComposeService {
  const image = raw.image === 'ringfold' ? readDockerfile('Dockerfile') : undefined;
  // A service's own entry point also discards the image's command.
  const command = raw.command ?? (raw.entrypoint ? [] : image?.command) ?? [];
  const { test, disable } = raw.healthcheck ?? {};
  const healthcheck = test
    ? { command: test.slice(1), timeoutMs: HEALTHCHECK_TIMEOUT_MS }
    : image?.healthcheck;
  return {
    name,
    command: [...(raw.entrypoint ?? image?.entrypoint ?? []), ...command],
    environment: { ...image?.environment, ...raw.environment },
    healthcheck: disable ? undefined : healthcheck,
    volumes: (raw.volumes ?? []).map((one) => {
      if (typeof one !== 'string')
        return {
          volume: one.type === 'bind' ? resolve(directory, one.source) : one.source,
          path: one.target,
        };
      const [volume = '', path = ''] = one.split(':');
      return { volume: volume.startsWith('.') ? resolve(directory, volume) : volume, path };
    }),
    ports: (raw.ports ?? []).map((one) => {
      const [host = '', hostPort, port] =
        typeof one === 'string' ? one.split(':') : [one.host_ip, one.published, one.target];
      return { host, hostPort: Number(hostPort), port: Number(port) };
    }),
    restart: raw.restart,
    workingDirectory: raw.working_dir,
    dependsOn: Object.fromEntries(
      Object.entries(raw.depends_on ?? {}).map(([other, { condition }]) => [other, condition]),
    ),
  };
}

function seconds(text: string): number {
  const count = /^(\d+)s$/.exec(text)?.[1];
  if (count === undefined) throw new Error(`'${text}' is not understood here: give seconds, like 5s`);
  return Number(count) * 1000;
}

export interface Image {
  /** The paths that it copies from the repository and its build. They are the same below the working directory. */
  files: string[];
  entrypoint: string[];
  command: string[];
  environment: Record<string, string>;
  healthcheck: Healthcheck;
}

/** What the last stage says of the process that a container runs. */
export function readDockerfile(path: string): Image {
  const lines = readFileSync(path, 'utf8').replace(/\\\n/g, ' ').split('\n');
  const stage = lines.slice(lines.findLastIndex((line) => line.startsWith('FROM ')));
  const argumentOf = (instruction: string) =>
    stage.find((line) => line.startsWith(`${instruction} `))?.slice(instruction.length + 1) ?? '';
  const [, timeout = '', healthcheck = ''] =
    /--timeout=(\S+).* CMD (.*)$/.exec(argumentOf('HEALTHCHECK')) ?? [];
  const pairs = argumentOf('ENV').trim().split(/\s+/);
  const copies = stage
    .filter((line) => line.startsWith('COPY '))
    .flatMap((line) => line.split(' ').slice(1, -1));
  return {
    files: copies.filter((word) => !word.startsWith('--')).map((word) => word.replace('/ringfold/', '')),
    entrypoint: JSON.parse(argumentOf('ENTRYPOINT')),
    command: JSON.parse(argumentOf('CMD')),
    environment: Object.fromEntries(pairs.map((pair) => pair.split('=') as [string, string])),
    healthcheck: { command: JSON.parse(healthcheck), timeoutMs: seconds(timeout) },
  };
}
