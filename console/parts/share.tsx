import { useRef, useState } from 'preact/hooks';
import { apiUrl, hasToken } from '../api.js';
import { type Command, commandText, shellWord } from '../export-text.js';
import { counted } from '../format.js';
import { type Session, useSession } from '../session.js';
import { Dialog } from './dialog.js';
import { saveCsv } from './save-all.js';

const DEFAULT_ADDRESS = /^(127\.0\.0\.1|localhost):7400$/;

export interface Shared {
  /** Of the API. */
  path: string;
  command: Command;
  /** Follows the command, such as `| jq …`. */
  pipe?: string;
  /** Statements that use `client`. */
  code: string;
  /** The command and the code use the control port. */
  isControl?: boolean;
  /** Loaded rows for CSV files, by what they are. A view with pages has `SaveAll` instead. */
  tables?: Record<string, readonly object[] | undefined>;
}

/** A command for this node. */
export function commandFor({ ports }: Session, command: Command, isControl = false): string {
  const address = `${location.hostname}:${ports.client}`;
  const place = isControl
    ? { control: `${location.hostname}:${ports.control}` }
    : { address: DEFAULT_ADDRESS.test(address) ? undefined : address };
  return commandText({ ...command, options: { ...command.options, ...place } });
}

export function Share(shared: Shared) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Share
      </button>
      {isOpen && (
        <Dialog title="Share this view" onClose={() => setOpen(false)}>
          <Formats {...shared} />
        </Dialog>
      )}
    </>
  );
}

function Formats({ path, command, pipe = '', code, isControl, tables = {} }: Shared) {
  const session = useSession();
  const hasTls = location.protocol === 'https:';
  const [connect, port] = isControl
    ? ['connectAdmin', session.ports.control]
    : ['connect', session.ports.client];
  const target = `ringfold://${location.hostname}:${port}${hasTls ? '?tls=true' : ''}`;
  const needsToken = session.hasSession || hasToken();
  const authorization = needsToken ? ' -H "Authorization: Bearer $RINGFOLD_TOKEN"' : '';
  return (
    <div class="stack">
      <Snippet label="Link" text={location.href} />
      <Snippet label="Command line" text={`${commandFor(session, command, isControl)} ${pipe}`.trim()} />
      <Snippet label="curl" text={`curl ${shellWord(apiUrl(path))}${authorization}`} />
      <Snippet
        label="TypeScript"
        text={`import { ${connect} } from 'ringfold';\n\nconst client = ${connect}('${target}');\n${code}\nawait client.close();`}
      />
      {needsToken && (
        <p class="muted">
          These take your token from <code>RINGFOLD_TOKEN</code>.
        </p>
      )}
      {hasTls && (
        <p class="muted">
          The command line needs <code>RINGFOLD_CA</code> for TLS.
        </p>
      )}
      <div class="row">
        {Object.entries(tables).map(([name, rows = []]) => (
          <button key={name} type="button" disabled={rows.length === 0} onClick={() => saveCsv(name, rows)}>
            Save {name} as CSV <span class="muted">{counted(rows.length, 'row')}</span>
          </button>
        ))}
      </div>
    </div>
  );
}

export function Snippet({ label, text }: { label: string; text: string }) {
  const block = useRef<HTMLPreElement>(null);
  const [action, setAction] = useState('Copy');
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setAction('Copied');
    } catch {
      // Only secure origins have the clipboard API.
      getSelection()?.selectAllChildren(block.current!);
      setAction(document.execCommand('copy') ? 'Copied' : 'Selected');
    }
  };
  return (
    <figure class="snippet" aria-label={label}>
      <figcaption class="spread">
        {label}
        <button type="button" class="link" onClick={copy} onBlur={() => setAction('Copy')}>
          {action}
        </button>
      </figcaption>
      <pre ref={block}>{text}</pre>
    </figure>
  );
}
