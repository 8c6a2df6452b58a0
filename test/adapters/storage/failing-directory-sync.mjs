// Preloaded with --import: fsync of a directory fails with the code in DIRECTORY_SYNC_ERROR. On Windows that is EPERM.
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

const code = process.env.DIRECTORY_SYNC_ERROR;
const { open } = files;

async function failingSync() {
  throw Object.assign(new Error(`${code}: fsync`), { code, syscall: 'fsync' });
}

files.open = async (...args) => {
  const handle = await open(...args);
  if ((await handle.stat()).isDirectory()) handle.sync = failingSync;
  return handle;
};
syncBuiltinESMExports();
