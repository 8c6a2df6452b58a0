import type { Client } from '../../../client/types.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { Session } from '../../terminal/session.js';

/** The calls that a restore makes. */
export type RestoreTarget = Pick<Client, 'histories' | 'restore' | 'featureLevel'>;

/**
 * Wraps a client so that it warns once before it restores imported events to a cluster whose feature level cannot mark
 * them as imported.
 */
export function restoreTarget(client: Client, { callOptions, notes }: Session): RestoreTarget {
  let checked: Promise<void> | undefined;
  const check = async () => {
    if ((await client.featureLevel(callOptions)) >= FEATURE_LEVELS.importedEvents) return;
    await notes.prose(
      'Imported events lose their marks in this cluster, so consumers cannot leave them out. ' +
        'To keep the marks, run `ringfold upgrade` before a restore.',
    );
  };
  return {
    histories: client.histories.bind(client),
    featureLevel: client.featureLevel.bind(client),
    async restore(histories, options) {
      if (histories.some(({ events }) => events.some(({ isImported }) => isImported))) checked ??= check();
      await checked;
      return await client.restore(histories, options);
    },
  };
}
