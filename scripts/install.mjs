import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** npm writes its list of installed packages last, so an interrupted install has none. */
const INSTALLED = 'node_modules/.package-lock.json';

/** Installs the packages of package-lock.json that are missing or have another version. */
export function installMissing() {
  if (isInstalled()) return;
  // `npm ci` deletes node_modules first, and a running node may still load files from there.
  const command = existsSync(INSTALLED) ? ['install', '--no-save'] : ['ci'];
  console.error(`Installing dependencies with \`npm ${command[0]}\``);
  // npm passes its settings on to scripts, so `npm pack --dry-run` would otherwise install nothing.
  const args = [...command, '--include=dev', '--no-dry-run', '--no-audit', '--no-fund'];
  const env = { ...process.env, RINGFOLD_BUILDING: '1' };
  // The output of npm goes to stderr, because stdout belongs to the command that follows. Windows needs the shell.
  const options = { env, stdio: ['ignore', 2, 2], shell: true };
  if (spawnSync(`npm ${args.join(' ')}`, options).status !== 0)
    throw new Error('npm could not install the dependencies; its messages above say why');
}

function isInstalled() {
  if (!existsSync(INSTALLED)) return false;
  const installed = packagesIn(INSTALLED);
  return Object.entries(packagesIn('package-lock.json')).every(([path, { version, optional }]) => {
    // The lock file lists this package itself, and the optional packages of every platform.
    if (path === '' || (optional && installed[path] === undefined)) return true;
    return installed[path]?.version === version && existsSync(path);
  });
}

function packagesIn(file) {
  return JSON.parse(readFileSync(file, 'utf8')).packages;
}
