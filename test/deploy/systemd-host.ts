import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { type FinishedCommand, finished } from '../support/ringfold-process.js';

/** systemd's search path, which is also the `PATH` of a service. */
const SERVICE_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const CLONE = '/run/clone';

/** Everything that the guide or the units write to is in memory, and disappears with the namespace. */
const PREPARE = `
  ip link set lo up
  mount -n -t tmpfs -o mode=755 tmpfs /run
  mkdir -p ${CLONE} /run/etc/systemd/system /run/sbin
  mount -n --rbind . ${CLONE}
  mount -n -o remount,bind,ro ${CLONE}
  touch /run/sbin/node
  mount -n --bind "$1" /run/sbin/node
  ln -s ${CLONE}/bin/ringfold.js /run/sbin/ringfold
  mount -n --rbind /run/sbin /usr/local/sbin
  cp /etc/ld.so.cache /run/etc
  echo 'root:x:0:0::/root:/bin/sh' >/run/etc/passwd
  echo 'root:x:0:' >/run/etc/group
  echo '127.0.0.1 localhost' >/run/etc/hosts
  mount -n --bind /run/etc /etc
  for directory in /var/lib /var/log; do mount -n -t tmpfs -o mode=755 tmpfs $directory; done
  mount -n -t tmpfs tmpfs /tmp
  mount -n -o remount,bind,ro /
  echo ready
  read -r _`;

/** Returns the blocks of the guide that a test file runs. */
export function guideBlocks(testFile: string): string[] {
  return codeBlocks('docs/guides/systemd.md')
    .filter(({ attributes }) => attributes['tested-by'] === `test/deploy/${testFile}`)
    .map(({ text }) => text);
}

/** The values of each `NAME=VALUE` in a unit or an environment file. */
export type Settings = Partial<Record<string, string[]>>;

export function settingsIn(text: string): Settings {
  const settings: Settings = {};
  for (const [, name, value] of text.matchAll(/^ *(\w+)=(.*)$/gm))
    settings[name!] = [...(settings[name!] ?? []), value!];
  return settings;
}

/** What systemd would run for a unit. */
export interface Service {
  readonly command: readonly string[];
  readonly environment: Record<string, string>;
  readonly user: string;
  readonly directories: readonly string[];
  /** Those of the unit's file and its drop-ins. */
  readonly settings: Settings;
}

/** A new machine with `ringfold` installed, made of a mount and a network namespace. systemd does not run on it. */
export class SystemdHost {
  private readonly pid: number;

  /** @param inNetwork runs a command in the machine's network namespace */
  static async open(inNetwork: readonly string[] = ['unshare', '--net']): Promise<SystemdHost> {
    const [command, ...words] = [...inNetwork, 'unshare', '--mount', 'bash', '-ec', PREPARE, 'bash'];
    const holder = spawn(command, [...words, process.execPath]);
    onTestFinished(() => void holder.kill('SIGKILL'));
    const outcome = await Promise.race([once(holder.stdout, 'data'), finished(holder)]);
    if (!Array.isArray(outcome)) throw new Error(`the namespace could not be prepared: ${outcome.stderr}`);
    return new SystemdHost(holder.pid!);
  }

  private constructor(pid: number) {
    this.pid = pid;
  }

  /** Returns the path by which this process reaches a file of the host. */
  path(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }

  /** Starts a command as root, in `/`. It ends with the test, together with its children. */
  spawn(command: readonly string[], environment: Record<string, string> = {}): ChildProcess {
    const child = spawn('nsenter', ['--target', String(this.pid), '--mount', '--net', ...command], {
      env: { PATH: SERVICE_PATH, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    onTestFinished(() => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL');
    });
    return child;
  }

  /** Lets systemd load a service, with its drop-ins and specifiers, and creates its directories. */
  async prepare(name: string): Promise<Service> {
    const { stdout } = await this.run(`SYSTEMD_LOG_LEVEL=debug systemd-analyze verify ${name}.service`);
    const loaded = (key: string) =>
      [...stdout.matchAll(new RegExp(`^\\s+${key}: (.*)$`, 'gm'))].map(([, value]) => value!);
    const read = (path: string) => readFileSync(this.path(path), 'utf8');
    const variables = settingsIn(
      [...loaded('Environment'), ...loaded('EnvironmentFile').map(read)].join('\n'),
    );
    const environment = Object.fromEntries(
      Object.entries(variables).map(([key, values]) => [key, values!.at(-1)!]),
    );
    const command = loaded('-> ExecStart:\\s+Command Line')[0]!
      .split(' ')
      .map((word) => word.replace(/^"\\\$\{(\w+)\}"$/, (_, key) => environment[key]!));
    const user = loaded('User')[0]!;
    const directories = [
      ...loaded('StateDirectory').map((directory) => `/var/lib/${directory}`),
      ...loaded('LogsDirectory').map((directory) => `/var/log/${directory}`),
    ];
    await this.run(`install -d -o ${user} -m 700 ${directories.join(' ')}`);
    const settings = settingsIn([...loaded('Fragment Path'), ...loaded('DropIn Path')].map(read).join('\n'));
    return { command, environment, user, directories, settings };
  }

  /** Runs a script as root, in the clone. Fails if a command does. */
  async run(script: string): Promise<FinishedCommand> {
    const result = await finished(this.spawn(['bash', '-ec', `cd ${CLONE}\n${script}`]));
    if (result.exitCode !== 0) throw new Error(`${script}\n${result.stdout}${result.stderr}`);
    return result;
  }
}
