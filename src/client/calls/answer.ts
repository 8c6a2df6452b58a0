/**
 * What answers of the client inherit, so that `JSON.stringify` takes them: it refuses bigints. Revisions become decimal
 * text. To whoever lists, copies or compares their members they are plain objects. (A `toJSON` of their own would cost
 * more than a lookup from the near cache.)
 */
class Answer {
  toJSON(): object {
    const members = Object.entries(this);
    return Object.fromEntries(
      members.map(([name, value]) => [name, typeof value === 'bigint' ? `${value}` : value]),
    );
  }
}

export function answer<Members extends object>(members: Members): Members {
  return Object.setPrototypeOf(members, Answer.prototype);
}

/** Made faster than by `answer`, since lookups are what most callers do. */
export class FoundLookup<State> extends Answer {
  readonly status = 'found';
  readonly state: State;
  readonly revision: bigint;
  readonly stateVersion: number;
  readonly recordedAt: Date;
  readonly sessionToken: string;

  constructor(state: State, revision: bigint, stateVersion: number, recordedAt: Date, sessionToken: string) {
    super();
    this.state = state;
    this.revision = revision;
    this.stateVersion = stateVersion;
    this.recordedAt = recordedAt;
    this.sessionToken = sessionToken;
  }
}

// Their constructor is that of all objects then, which many comparisons ask for.
for (const { prototype } of [Answer, FoundLookup]) Reflect.deleteProperty(prototype, 'constructor');
