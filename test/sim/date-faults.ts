import type { Prng } from '../../src/lib/numbers/prng.js';
import type { SimMachine } from './sim-machine.js';
import type { Trace } from './trace.js';

const MONTH_MS = 30 * 86_400_000;
const MONTHS_MAX = 14;
const REPAIRED_SHARE = 0.25;

/** Sets the dates of a minority of the machines forwards or back by months. A machine keeps its date in a restart. */
export class DateFaults {
  readonly #minority: readonly SimMachine[];
  readonly #random: Prng;
  readonly #trace: Trace;

  constructor(machines: readonly SimMachine[], random: Prng, trace: Trace) {
    this.#minority = random.shuffled(machines).slice(0, Math.floor((machines.length - 1) / 2));
    this.#random = random;
    this.#trace = trace;
  }

  /** Returns the machine whose date has jumped. */
  jump(): SimMachine {
    const random = this.#random;
    const machine = random.pick(this.#minority);
    const months = random.chance(REPAIRED_SHARE) ? 0 : random.pick([-1, 1]) * random.between(2, MONTHS_MAX);
    this.#trace.tell(machine.nodeId, 'date', months === 0 ? 'right' : `wrong by ${months} months`);
    machine.jumpClock(months * MONTH_MS);
    return machine;
  }
}
