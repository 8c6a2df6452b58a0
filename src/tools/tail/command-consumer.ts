import type { ConsumeOptions } from '../../client/consume-types.js';
import { RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/text/printable.js';
import { eventJson } from '../terminal/event-json.js';
import type { Session } from '../terminal/session.js';
import { eventName } from './item-line.js';
import { runCommand } from './run-command.js';

/**
 * Runs a command for each event of a consumer.
 * @throws CANCELLED when interrupted, or the cluster's refusal
 */
export function consumeByCommand(
  session: Session,
  name: string,
  command: string,
  options: ConsumeOptions,
): Promise<never> {
  const { stopped, notes, callOptions } = session;
  const onError: ConsumeOptions['onError'] = ({ message }, item) => {
    const where = 'revision' in item ? eventName(item) : item.customerId;
    // Ignore a failure to write to stderr, because the cluster also stores the error message.
    notes.prose(printable(`${where}: ${message}`)).catch(() => undefined);
  };
  return session.withClient(async (client) => {
    // Make one call first, so that a wrong address fails. The consumer itself would wait for its cluster for ever.
    await client.consumers.list(callOptions);
    const consumer = client.consume(
      name,
      { ...options, onError, signal: stopped },
      async (event, { id, attempt, signal }) => {
        const environment = { EVENT_ID: id, EVENT_ATTEMPT: String(attempt) };
        const problem = await runCommand(command, [JSON.stringify(eventJson(event))], {
          environment,
          signal,
        });
        if (problem !== undefined) throw new Error(`the command ${problem}`);
      },
    );
    await consumer.closed;
    throw new RingfoldError('CANCELLED', 'stopped');
  });
}
