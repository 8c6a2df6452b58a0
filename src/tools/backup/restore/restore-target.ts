import type { Client } from '../../../client/types.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { Session } from '../../terminal/session.js';

/** The calls that a restore makes. */
export type RestoreTarget = Pick<Client, 'histories' | 'restore' | 'featureLevel'>;

/** Warns before the first imported event is written to a cluster that cannot keep its mark. */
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
