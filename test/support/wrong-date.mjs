// Load this file with `--import`. The process's date is 400 days ahead while the file `WRONG_DATE_FILE` exists.
import { existsSync } from 'node:fs';

const AHEAD_MS = 400 * 86_400_000;
const trueNow = Date.now;
let aheadMs = 0;

function poll() {
  aheadMs = existsSync(process.env.WRONG_DATE_FILE) ? AHEAD_MS : 0;
}

poll();
setInterval(poll, 50).unref();
Date.now = () => trueNow() + aheadMs;
