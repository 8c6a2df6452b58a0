/** A failure of the operating system that an operator can fix, and that says nothing about the files' contents. */
export interface SystemFailure {
  readonly kind: 'full' | 'outOfFiles' | 'forbidden';
  readonly reason: string;
  readonly remedy: string;
  /** The file, if it is known. */
  readonly path?: string;
}

interface KnownFailure extends SystemFailure {
  readonly codes: readonly string[];
  /** The text of `strerror`, because LevelDB reports no codes. */
  readonly text: RegExp;
}

const KNOWN: readonly KnownFailure[] = [
  {
    kind: 'full',
    codes: ['ENOSPC', 'EDQUOT'],
    // Node has no name for EDQUOT.
    text: /No space left on device|Disk quota exceeded|Unknown system error -122/,
    reason: 'the disk is full',
    remedy: 'free some space on it',
  },
  {
    kind: 'outOfFiles',
    codes: ['EMFILE', 'ENFILE'],
    text: /Too many open files/,
    reason: 'too many files and connections are open',
    remedy: 'raise the limit (`ulimit -n`, or LimitNOFILE of systemd)',
  },
  {
    kind: 'forbidden',
    codes: ['EACCES', 'EPERM'],
    text: /Permission denied|Operation not permitted/,
    reason: 'permission denied',
    remedy: 'run ringfold as its owner, or change the owner',
  },
  {
    kind: 'forbidden',
    codes: ['EROFS'],
    text: /Read-only file system/,
    reason: 'the file system is read-only',
    remedy: 'mount it for writing',
  },
];

/** Searches the chain of causes. Undefined for any other failure. */
export function systemFailureOf(thrown: unknown): SystemFailure | undefined {
  if (!(thrown instanceof Error)) return undefined;
  const { code = '', path } = thrown as NodeJS.ErrnoException;
  const known = KNOWN.find(({ codes, text }) => codes.includes(code) || text.test(thrown.message));
  if (known === undefined) return systemFailureOf(thrown.cause);
  const { kind, reason, remedy } = known;
  return { kind, reason, remedy, path: path ?? /^IO error: (.+): /.exec(thrown.message)?.[1] };
}
