import { RingfoldError } from '../../core/errors.js';
import { parseHostPort } from '../../lib/network/host-port.js';
import type { LinkEnvironment } from './link-environment.js';
import { ReconnectingLink } from './reconnecting-link.js';

/** Links to addresses whose node id is unknown, such as the seeds of a joining node. */
export class AddressLinks {
  private readonly environment: LinkEnvironment;
  /** The links by address, least recently used first. */
  private readonly slots = new Map<string, ReconnectingLink>();

  constructor(environment: LinkEnvironment) {
    this.environment = environment;
  }

  /** @throws INVALID_ARGUMENT, RESOURCE_EXHAUSTED */
  slotFor(address: string, isBulk: boolean): ReconnectingLink {
    const name = isBulk ? `${address} bulk` : address;
    const slot = this.slots.get(name) ?? this.newSlot(address);
    this.slots.delete(name);
    this.slots.set(name, slot);
    return slot;
  }

  close(reason: string): void {
    for (const slot of this.slots.values()) slot.close(reason);
    this.slots.clear();
  }

  private newSlot(address: string): ReconnectingLink {
    if (parseHostPort(address) === undefined) {
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `'${address}' is no address of a node: it must be host:port`,
      );
    }
    if (this.slots.size >= this.environment.bounds.addressLinksMax) this.removeOneIdle();
    return new ReconnectingLink({ nodeId: '', address, carriesFrames: false }, this.environment);
  }

  private removeOneIdle(): void {
    for (const [name, slot] of this.slots) {
      if (!slot.isIdle) continue;
      this.slots.delete(name);
      slot.close('others need its place');
      return;
    }
    const { addressLinksMax } = this.environment.bounds;
    throw new RingfoldError('RESOURCE_EXHAUSTED', `calls to ${addressLinksMax} addresses are under way`);
  }
}
