import type { ClientRun } from '../readings/client.js';
import type { SimMachine } from '../sim-machine.js';
import type { ViewCounts } from './counts.js';
import type { Facts } from './facts.js';

export interface ViewsRun extends ClientRun {
  readonly machines: readonly SimMachine[];
}

export interface Surroundings extends ViewsRun {
  readonly facts: Facts;
  readonly counts: ViewCounts;
}
