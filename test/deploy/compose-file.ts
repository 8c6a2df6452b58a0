import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';

/** A service as docker-compose.yml and the image that it is built into have it. */
export interface ComposeService {
  name: string;
  /** Entry point and command. */
  command: readonly string[];
  environment: Record<string, string>;
  healthcheck: { command: readonly string[]; timeoutMs: number };
  /** Name of the volume and where it is mounted. */
  volumes: readonly { volume: string; path: string }[];
  ports: readonly { host: string; hostPort: number; port: number }[];
  restart: string;
}

interface RawService {
  image: string;
  build?: string;
  pull_policy: string;
  command: string[];
  environment: Record<string, string>;
  volumes?: string[];
  ports?: string[];
  healthcheck?: { test: string[] };
  restart: string;
}

/**
 * `services` run Ringfold's image. The `others` are returned as the file has them.
 * @param environment what `${…}` in the file stands for
 * @throws when a variable must be set and is not
 */
export function readComposeFile(
  path: string,
  environment: Readonly<Record<string, string | undefined>>,
): { services: ComposeService[]; others: Record<string, RawService>; volumes: string[] } {
  const text = interpolate(readFileSync(path, 'utf8'), environment);
  const file = parse(text, { merge: true }) as {
    services: Record<string, RawService>;
    volumes: Record<string, unknown>;
  };
  const image = readDockerfile('Dockerfile');
  const all = Object.entries(file.services);
  const builders = Object.values(file.services).filter(({ build }) => build !== undefined);
  // Several that build one image at the same time get into each other's way.
  if (builders.length !== 1 || join(dirname(path), builders[0]!.build!) !== '.')
    throw new Error('one service must build the image, from the root of the repository');
  const nodes = all.filter(([, raw]) => raw.image === builders[0]!.image);
  if (nodes.some(([, raw]) => raw.pull_policy !== 'never')) throw new Error('no node may pull the image');
  const services = nodes.map(([name, raw]) => service(name, raw, image));
  const others = Object.fromEntries(all.filter((entry) => !nodes.includes(entry)));
  return { services, others, volumes: Object.keys(file.volumes) };
}

/** `${NAME:?what to do}` and `${NAME}`, which are all that is used. */
function interpolate(text: string, environment: Readonly<Record<string, string | undefined>>): string {
  return text.replace(/\$\{(\w+)(?::\?([^}]*))?\}/g, (_, name: string, problem?: string) => {
    const value = environment[name] || undefined;
    if (value === undefined && problem !== undefined)
      throw new Error(`required variable ${name} is missing a value: ${problem}`);
    return value ?? '';
  });
}

function service(name: string, raw: RawService, image: Image): ComposeService {
  return {
    name,
    command: [...image.entrypoint, ...(raw.command ?? image.command)],
    environment: { ...image.environment, ...raw.environment },
    healthcheck: image.healthcheck,
    volumes: (raw.volumes ?? []).map((text) => {
      const [volume = '', path = ''] = text.split(':');
      return { volume, path };
    }),
    ports: (raw.ports ?? []).map((text) => {
      const [host = '', hostPort, port] = text.split(':');
      return { host, hostPort: Number(hostPort), port: Number(port) };
    }),
    restart: raw.restart,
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
  healthcheck: ComposeService['healthcheck'];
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
