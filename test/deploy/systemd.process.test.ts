// Installs the units as the guide says, and runs their commands as systemd would. Their sandbox is not applied: strace
// records what the commands do, and the test compares that with what the sandbox allows.
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CONFIG_OPTIONS } from '../../src/config.js';
import { secretVariableOf } from '../../src/core/shop/write-keys.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { hasProgram } from '../support/not-tested.js';
import { finished } from '../support/ringfold-process.js';
import { guideBlocks, type Service, SystemdHost, settingsIn } from './systemd-host.js';

const UNITS = '/etc/systemd/system';
/** systemd-analyze rates a service from 0 to 100; one without any sandbox has 96. */
const EXPOSURE_MAX = 20;
const MODEL = `import { defineAggregate } from 'ringfold/model';
import { z } from 'zod';
const events = { visited: { schema: z.object({}), fold: (count: number) => count + 1 } };
export default defineAggregate({ type: 'visits', stateVersion: 1, initial: 0, events });`;

const GUIDE = guideBlocks('systemd.process.test.ts');
/** This step of the guide needs a running node. */
const isGrant = (block: string) => block.includes('access grant');

const canRun = hasProgram('systemd-analyze') && hasProgram('strace') && hasNamespaces();

describe.skipIf(!canRun)('the systemd units', () => {
  it('pass the checks of systemd-analyze', async () => {
    const host = await install();
    // It only warns of a setting that it does not know.
    const { stdout, stderr } = await host.run(`systemd-analyze verify ${UNITS}/ringfold*.{service,timer}`);
    expect(stdout + stderr).toBe('');
    for (const name of ['ringfold', 'ringfold@', 'ringfold-backup', 'ringfold-forward@'])
      await host.run(
        `systemd-analyze security --offline=true --threshold=${EXPOSURE_MAX} ${UNITS}/${name}.service`,
      );
    await host.run(
      'systemctl --root=/ is-enabled ringfold; systemctl --root=/ is-enabled ringfold-backup.timer',
    );
    for (const name of ['ringfold', 'backup', 'forward-orders'])
      expect(statSync(host.path(`/etc/ringfold/${name}.env`))).toMatchObject({ uid: 0, mode: 0o100600 });
  });

  it.each(['ringfold', 'ringfold@1'])('allow all that %s and a backup do', async (unit) => {
    const host = await install();
    writeFileSync(host.path('/etc/ringfold/model.ts'), MODEL);
    appendFileSync(
      host.path('/etc/ringfold/ringfold.env'),
      `RINGFOLD_LISTEN=0.0.0.0:7400
      RINGFOLD_ADVERTISE=localhost
      RINGFOLD_GOSSIP_KEY=${Buffer.alloc(32, 7).toString('base64')}
      RINGFOLD_JOIN=localhost:7403
      RINGFOLD_BOOTSTRAP=true
      NODES_PER_MACHINE=1
      RINGFOLD_MODEL=/etc/ringfold/model.ts
      RINGFOLD_READ_LOG=/var/log/ringfold/reads.jsonl`,
    );
    const node = await startService(host, unit);
    await node.printed('Ringfold is');
    await expect.poll(() => host.run('ringfold status')).toMatchObject({ exitCode: 0 });
    await host.run(`ringfold append ada tagged '{"tag":"new"}'; ringfold get ada`);
    const { stdout: token } = await host.run(GUIDE.find(isGrant)!);
    appendFileSync(host.path('/etc/ringfold/backup.env'), `RINGFOLD_TOKEN=${token}`);

    const backup = await startService(host, 'ringfold-backup');
    expect(await backup.ended).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^1 event/) });
    node.stop();
    expect(await node.ended).toMatchObject({ exitCode: 0 });

    for (const { service, trace } of [node, backup]) {
      const [used, allowed] = [usedIn(trace()), allowedBy(service)];
      expect(used.calls).toContain('execve');
      expect(used.calls.filter((call) => !allowed.calls.has(call))).toEqual([]);
      expect(used.families).toContain('AF_INET');
      expect(used.families.filter((family) => !allowed.families.includes(family))).toEqual([]);
      expect(used.paths.some((path) => path.startsWith('/var/lib/'))).toBe(true);
      const isWritable = (path: string) =>
        allowed.paths.some((parent) => `${path}/`.startsWith(`${parent}/`));
      expect(used.paths.filter((path) => !isWritable(path))).toEqual([]);
      expect(service.settings.MemoryDenyWriteExecute).toBeUndefined();
    }
  });
});

describe('the files of the node', () => {
  const read = (name: string) => readFileSync(`deploy/systemd/${name}`, 'utf8');

  it('prevent a restart after a wrong configuration and after a removal', () => {
    const { RestartPreventExitStatus } = settingsIn(read('ringfold.service'));
    expect(RestartPreventExitStatus).toEqual([`${EXIT.invalid} ${EXIT.removed}`]);
  });

  it('suggest only options that exist', () => {
    const suggested = read('ringfold.env').match(/RINGFOLD_\w+/g)!;
    const known = [...CONFIG_OPTIONS.map(({ environment }) => environment), secretVariableOf('shop')];
    expect(known).toEqual(expect.arrayContaining(suggested));
  });
});

async function install(): Promise<SystemdHost> {
  const host = await SystemdHost.open();
  const script = GUIDE.filter((block) => !isGrant(block));
  // With --root, systemctl enables a unit without a running systemd.
  await host.run(script.join('').replaceAll('systemctl enable --now', 'systemctl --root=/ enable'));
  return host;
}

/** Runs the `ExecStart` of a service under strace, with its user, directories and environment. */
async function startService(host: SystemdHost, name: string) {
  const read = (path: string) => readFileSync(host.path(path), 'utf8');
  const service = await host.prepare(name);
  const { command, environment, user } = service;
  const traceFile = `/run/${name}.trace`;
  const strace = ['strace', '--follow-forks', '--decode-fds=path', '--quiet=all', '--output', traceFile];
  const child = host.spawn([...strace, '--user', user, ...command], environment);
  const ended = finished(child);
  let output = '';
  child.stdout!.on('data', (chunk) => {
    output += chunk;
  });
  return {
    service,
    ended,
    trace: () => read(traceFile),
    printed: (text: string) =>
      Promise.race([
        expect.poll(() => output).toContain(text),
        ended.then(({ stderr }) => expect(output, stderr).toContain(text)),
      ]),
    /** Each line of the trace begins with a process id. */
    stop: () => process.kill(Number.parseInt(read(traceFile), 10), 'SIGTERM'),
  };
}

const CHANGES_FILES =
  /^(creat|mkdir|rmdir|unlink|rename|link|symlink|truncate|f?chmod|[fl]?chown|utime|mknod)/;

function usedIn(trace: string) {
  const calls = new Set<string>();
  const families = new Set<string>();
  const paths = new Set<string>();
  for (const [, call, args] of trace.matchAll(/^\d+ +(\w+)\((.*)$/gm) as Iterable<[string, string, string]>) {
    calls.add(call);
    if (call === 'socket') families.add(args.split(',')[0]!);
    const writes = call.startsWith('open') ? /O_WRONLY|O_RDWR|O_CREAT/.test(args) : CHANGES_FILES.test(call);
    // A relative path follows the descriptor of its directory: 5</var/lib>, "name".
    if (writes)
      for (const [, directory = '/', path] of args.matchAll(/(?:<([^>]*)>, )?"([^"]*)"/g))
        paths.add(resolve(directory, path!));
  }
  return { calls: [...calls], families: [...families], paths: [...paths] };
}

function allowedBy({ settings, directories }: Service) {
  const calls = new Set<string>();
  for (const filter of settings.SystemCallFilter!)
    for (const call of filter.replace('~', '').split(' ').flatMap(callsOf))
      if (filter.startsWith('~')) calls.delete(call);
      else calls.add(call);
  return {
    calls,
    families: settings.RestrictAddressFamilies![0]!.split(' '),
    paths: [...directories, '/dev/null', ...(settings.PrivateTmp?.[0] === 'yes' ? ['/tmp'] : [])],
  };
}

/** Expands a group such as `@system-service`, as the installed systemd defines it. */
function callsOf(name: string): string[] {
  if (!name.startsWith('@')) return [name];
  const listing = execFileSync('systemd-analyze', ['syscall-filter', name], { encoding: 'utf8' });
  return [...listing.matchAll(/^ +([@\w-]+)$/gm)].flatMap(([, member]) => callsOf(member!));
}
