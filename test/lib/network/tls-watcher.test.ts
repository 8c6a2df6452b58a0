import { afterEach, describe, expect, it, vi } from 'vitest';
import { type NodePem, TlsWatcher } from '../../../src/lib/network/tls-watcher.js';
import { CERTIFICATES } from '../../support/certificates.js';

const { node, client, authority, otherAuthority } = CERTIFICATES;
const FIRST = { ...node, certificateAuthorities: authority };
const RENEWED = { ...client, certificateAuthorities: authority };

afterEach(() => void vi.useRealTimers());

/** `see` lets the watcher find each of its arguments in one poll. */
function watching() {
  let found: NodePem | Error = FIRST;
  const watcher = new TlsWatcher<NodePem>(FIRST, async () => {
    if (found instanceof Error) throw found;
    return found;
  });
  const used: NodePem[] = [];
  const refusals: string[] = [];
  watcher.follow((pem) => used.push(pem));
  const see = async (...readings: (NodePem | Error)[]) => {
    for (found of readings) await watcher.poll({ onRefused: (reason) => refusals.push(reason) });
  };
  return { watcher, used, refusals, see };
}

describe('TlsWatcher', () => {
  it('uses a change once, when it has stood still for one poll', async () => {
    const { used, refusals, see } = watching();
    const both = { ...RENEWED, certificateAuthorities: Buffer.concat([otherAuthority, authority]) };
    const halfWritten = { ...RENEWED, certificateAuthorities: otherAuthority };
    await see(FIRST, FIRST, { ...FIRST, certificate: client.certificate }, halfWritten, both, both, both);
    expect(used).toEqual([FIRST, both]);
    expect(refusals).toEqual([]);
  });

  it.each<[string, NodePem | Error, string]>([
    ['a key of another certificate', { ...FIRST, privateKey: client.privateKey }, 'belongs to another'],
    ['an empty certificate', { ...FIRST, certificate: Buffer.alloc(0) }, 'cannot be used'],
    ['empty authorities', { ...RENEWED, certificateAuthorities: Buffer.alloc(0) }, 'no certificate'],
    ['a missing file', new Error('no such file'), 'no such file'],
  ])('reports %s once, keeps the old files, and recovers', async (_what, bad, reason) => {
    const { watcher, used, refusals, see } = watching();
    await see(bad, bad, bad, bad);
    expect(refusals).toEqual([expect.stringContaining(reason)]);
    expect(watcher).toMatchObject({ current: FIRST, refusal: refusals[0] });
    await see(FIRST, FIRST);
    expect(watcher.refusal).toBeUndefined();
    await see(bad, bad, RENEWED, RENEWED);
    expect(refusals).toHaveLength(2);
    expect(used).toEqual([FIRST, RENEWED]);
    expect(watcher.refusal).toBeUndefined();
  });

  it('takes any pair that fits if the one in use is not valid either', async () => {
    vi.useFakeTimers({ now: Date.UTC(2300, 0), toFake: ['Date'] });
    const { used, see } = watching();
    await see(RENEWED, RENEWED);
    expect(used).toEqual([FIRST, RENEWED]);
  });
});
