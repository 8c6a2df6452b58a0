/**
 * Runs work under a timeout. The `timeout` of `vm` starts a thread for each call and waits for its end, which takes
 * milliseconds on a busy machine. The inspector's timeout is a timer on a thread that V8 has anyway. A session within
 * the process opens no port.
 */
import { type Entrance, scriptEntrance } from './call-timer.js';

const HOLDER = `globalThis[Symbol.for('ringfold.timedWork')]`;

let hasInspector: boolean | undefined;
/** An object of the real global scope, which a test runner's sandbox may hide from this module. */
let holder: { work?: () => void } | undefined;

export function timedEntrance(timeoutMs: number): Entrance {
  hasInspector ??= canEvaluate();
  const timeout = Math.ceil(timeoutMs);
  return hasInspector ? (work) => evaluate(work, timeout) : scriptEntrance({ timeout, displayErrors: false });
}

/** Each call has its own session, because Node.js keeps the arguments of `console.log` while one is connected. */
function evaluate(work: () => void, timeout: number): false {
  holder ??= process.getBuiltinModule('node:vm').runInThisContext(`${HOLDER} ??= {}`) as object;
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connect();
  holder.work = work;
  try {
    session.post('Runtime.evaluate', { expression: `${HOLDER}.work()`, timeout });
    return false;
  } finally {
    holder.work = undefined;
    session.disconnect();
  }
}

/** Node.js's permission model denies the inspector, and other runtimes may lack it. */
function canEvaluate(): boolean {
  let hasRun = false;
  try {
    evaluate(() => {
      hasRun = true;
    }, 10_000);
    return hasRun;
  } catch {
    return false;
  }
}
