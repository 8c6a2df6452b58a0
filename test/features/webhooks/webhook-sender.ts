import { askMembers } from '../../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../../src/cli/status/findings.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { VendorName } from '../../../src/core/shop/vendors.js';
import { WebhookReceiver } from '../../../src/features/webhooks/webhook-receiver.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { signed } from '../../support/vendor-deliveries.js';
import type { Hook } from './connected-shop.js';

export const SECRET = 'secret';

/** Delivers webhooks to a node without a port. Each key is named after its vendor. */
export class WebhookSender {
  readonly receiver: WebhookReceiver;
  /** The secret that the node has, if any. */
  secret: string | undefined = SECRET;
  readonly #node: ShopNode;

  constructor(node: ShopNode) {
    const of = async () => {
      if (this.secret === undefined) throw new RingfoldError('UNAVAILABLE', 'no secret');
      return [this.secret];
    };
    this.#node = node;
    this.receiver = new WebhookReceiver({
      ...node.features.deliveryParts,
      keys: node.features.writeKeys,
      logger: silentLogger,
      secrets: { of },
    });
  }

  async connect(vendor: VendorName, rate = 0): Promise<void> {
    const key = { name: vendor, isBrowser: false, key: '', rate, webhook: { vendor } };
    await this.#node.store.createWriteKey(key, anyCall);
  }

  /** Returns the result, or the error's code. */
  async send([vendor, topic, object]: Hook, secret = SECRET, moreHeaders = {}): Promise<string> {
    const { headers, body } = signed(vendor, topic, object, secret);
    const delivery = { headers: { ...headers, ...moreHeaders }, body: Buffer.from(body) };
    try {
      const key = (await this.#node.features.writeKeys.findWebhook(vendor))!;
      await this.receiver.admit(key, delivery);
      return await this.receiver.store(key, delivery, { destroyed: false });
    } catch (thrown) {
      return RingfoldError.from(thrown).code;
    }
  }
}

/** Returns what `ringfold status` says about lost webhooks when it asks this node. */
export async function lossMessagesAt({ admin }: ShopNode): Promise<string[]> {
  const view = await admin.describeCluster();
  const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
  return findingsOf({ ...view, members })
    .filter(({ kind }) => kind === 'webhooks_lost')
    .map(({ message }) => message);
}
