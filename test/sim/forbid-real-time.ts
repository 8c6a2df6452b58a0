/** Undefined while nothing is forbidden. */
let allow: (() => void) | undefined;

/**
 * Makes real timers, clocks and random numbers throw until the returned function is called. References that Node.js
 * and the test runner took earlier keep working.
 */
export function forbidRealTime(): () => void {
  allow = replaceAll();
  return () => {
    allow?.();
    allow = undefined;
  };
}

/**
 * Lifts the ban while the event loop gets a turn. Input such as a message of the test runner arrives through
 * process.nextTick, and would be lost.
 * @returns a function that restores the ban, if there was one
 */
export function allowForNow(): () => void {
  allow?.();
  return () => {
    if (allow !== undefined) allow = replaceAll();
  };
}

function replaceAll(): () => void {
  const restore: (() => void)[] = [];
  const forbid = (holder: object, holderName: string, names: readonly string[]): void => {
    for (const name of names) {
      const descriptor = Object.getOwnPropertyDescriptor(holder, name);
      const value = () => {
        throw new Error(
          `${holderName}${name} is not for simulated code: take time and chance from the ports`,
        );
      };
      Object.defineProperty(holder, name, { value, configurable: true, writable: true });
      restore.push(() =>
        descriptor ? Object.defineProperty(holder, name, descriptor) : Reflect.deleteProperty(holder, name),
      );
    }
  };
  forbid(globalThis, '', ['setTimeout', 'setInterval', 'setImmediate']);
  // It would come between two events: SimTime waits for promises alone.
  forbid(process, 'process.', ['nextTick']);
  forbid(Math, 'Math.', ['random']);
  forbid(Date, 'Date.', ['now']);
  forbid(performance, 'performance.', ['now']);
  return () => {
    for (const one of restore) one();
  };
}
