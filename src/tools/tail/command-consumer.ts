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
    // If stderr is gone, the cluster still has the message.
    notes.prose(printable(`${where}: ${message}`)).catch(() => undefined);
  };
  return session.withClient(async (client) => {
    // A consumer waits for its cluster for ever, which would hide a wrong address.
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
