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

// The results of the two most common calls have classes, which are faster to build than with `answer`.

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

export class Appended extends Answer {
  readonly firstRevision: bigint;
  readonly lastRevision: bigint;
  readonly sessionToken: string;
  readonly repeated: boolean;
  readonly beganStream: boolean;

  constructor(
    firstRevision: bigint,
    lastRevision: bigint,
    sessionToken: string,
    repeated: boolean,
    beganStream: boolean,
  ) {
    super();
    this.firstRevision = firstRevision;
    this.lastRevision = lastRevision;
    this.sessionToken = sessionToken;
    this.repeated = repeated;
    this.beganStream = beganStream;
  }
}

// Make `Object` the `constructor` of results, so that equality checks treat them as plain objects.
for (const { prototype } of [Answer, FoundLookup, Appended]) Reflect.deleteProperty(prototype, 'constructor');
