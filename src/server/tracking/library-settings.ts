/** The settings that libraries for browsers and apps load before they send. Both turn the vendor's telemetry off. */
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import type { StoredKey } from '../../features/write-keys/write-keys-aggregate.js';
import { momentText } from '../../lib/time/moment.js';

/** Returns settings that make Segment's library send its messages to the address from which it loaded them. */
export function segmentSettings({ key }: StoredKey, { headers, socket }: IncomingMessage): object {
  const forwarded = (name: string) => headers[`x-forwarded-${name}`]?.toString().split(',', 1)[0]?.trim();
  const apiHost = `${forwarded('host') ?? headers.host}/v1`;
  const protocol = socket instanceof TLSSocket || forwarded('proto') === 'https' ? 'https' : 'http';
  return {
    integrations: { 'Segment.io': { apiKey: key, apiHost, protocol } },
    metrics: { sampleRate: 0, host: apiHost },
  };
}

/** The Swift library needs every one of these fields. */
export function rudderStackSettings({ key, createdAtMs }: StoredKey): object {
  const off = { enabled: false };
  return {
    source: {
      id: 'ringfold',
      name: 'Ringfold',
      workspaceId: 'ringfold',
      writeKey: key,
      enabled: true,
      updatedAt: momentText(createdAtMs),
      config: { statsCollection: { errors: off, metrics: off } },
      destinations: [],
    },
  };
}
