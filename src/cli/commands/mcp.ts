import type { Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Command } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addMcpCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('mcp')
    .description('Let an AI assistant read customers and segments.')
    .addHelpText('after', EXAMPLES);
  setAction(command, parts, (session) => serve(session, parts.version));
}

const EXAMPLES = `
Examples:
  $ ringfold mcp --address 127.0.0.1:7400

The assistant starts this command, and speaks the Model Context Protocol on
stdin and stdout. It sees what the account of RINGFOLD_TOKEN may read.
See docs/guides/connect-an-assistant.md.`;

async function serve(session: Session, version: string): Promise<ExitCode> {
  const { serveStdio, StdioServerTransport } = await import('@modelcontextprotocol/server/stdio');
  const { mcpServer } = await import('../../tools/mcp/server.js');
  const { stdin, stdout } = session.terminal;
  await checkSettings(session);
  const transport = new StdioServerTransport(stdin as Readable, stdout as Writable);
  const served = serveStdio(() => mcpServer(session.withClient, version, session.callOptions), { transport });
  // An assistant ends the server by closing its input, or by a signal.
  await finished(stdin, { writable: false, signal: session.stopped }).catch(() => undefined);
  await served.close();
  return EXIT.ok;
}

/** A wrong address or certificate file ends the command. A stopped node does not: assistants start their servers only once. */
async function checkSettings({ withClient, notes }: Session): Promise<void> {
  try {
    await withClient(async () => undefined);
  } catch (thrown) {
    const { code, message } = RingfoldError.from(thrown);
    if (code !== 'UNAVAILABLE') throw thrown;
    await notes.prose(`warning: ${message}. The tools fail until a node runs there`);
  }
}
