import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';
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

/** A new machine with `ringfold` installed, made of a mount and a network namespace. systemd does not run on it. */
export class SystemdHost {
  private readonly pid: number;

  static async open(): Promise<SystemdHost> {
    const holder = spawn('unshare', ['--mount', '--net', 'bash', '-ec', PREPARE, 'bash', process.execPath]);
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

  /** Runs a script as root, in the clone. Fails if a command does. */
  async run(script: string): Promise<FinishedCommand> {
    const result = await finished(this.spawn(['bash', '-ec', `cd ${CLONE}\n${script}`]));
    if (result.exitCode !== 0) throw new Error(`${script}\n${result.stdout}${result.stderr}`);
    return result;
  }
}
