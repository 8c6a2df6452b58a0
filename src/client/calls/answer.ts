/**
 * The prototype of the client's results. `JSON.stringify` refuses bigints, so `toJSON` writes them as decimal text.
 * Results still list, copy and compare like plain objects. A `toJSON` property on each result would cost more than a
 * lookup from the near cache.
 */
class Answer {
  toJSON(): object {
    const fields = Object.entries(this);
    return Object.fromEntries(
      fields.map(([name, value]) => [name, typeof value === 'bigint' ? `${value}` : value]),
    );
  }
}

export function answer<Fields extends object>(fields: Fields): Fields {
  return Object.setPrototypeOf(fields, Answer.prototype);
}

/** Faster to build than with `answer`, because lookups are the most common call. */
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

// Their constructor is then `Object`, which many equality checks require.
for (const { prototype } of [Answer, FoundLookup]) Reflect.deleteProperty(prototype, 'constructor');
