import { readPerson, storedPerson } from '../identity/person-reading.js';
import { isAsStored } from '../identity/presumed-links.js';
import type { Reading } from '../reading/reading.js';
import { namesConsent } from './consented-contact.js';
import { evaluate, type Facts, type Verdict } from './evaluate.js';
import { decide, unknownIfFailed, workingPartsOf } from './partial-predicate.js';
import { type FactSources, PersonFacts } from './person-facts.js';
import type { PartialPredicate, Predicate } from './predicate.js';

/** A person whose segments a caller asks for. */
export class EvaluatedPerson {
  /** The facts of the customers that stored links join. */
  readonly facts: PersonFacts;
  /** A person without events is in no segment. */
  readonly hasEvents: boolean;
  readonly #readPresumed: () => Promise<PersonFacts | undefined>;
  #presumed: Promise<PersonFacts | undefined> | undefined;

  private constructor(
    facts: PersonFacts,
    hasEvents: boolean,
    readPresumed: () => Promise<PersonFacts | undefined>,
  ) {
    this.facts = facts;
    this.hasEvents = hasEvents;
    this.#readPresumed = readPresumed;
  }

  static async read(sources: FactSources, customerId: string, reading: Reading): Promise<EvaluatedPerson> {
    const { person, firstStream } = await storedPerson(sources.services, customerId, reading);
    const readPresumed = async () => {
      const whole = await readPerson(sources.services, person.personId, reading);
      return isAsStored(whole) ? undefined : new PersonFacts(sources, whole.person, reading);
    };
    return new EvaluatedPerson(
      new PersonFacts(sources, person, reading),
      firstStream !== undefined,
      readPresumed,
    );
  }

  /**
   * Evaluates a condition. Presumed links never add a member, but a withdrawal of consent behind one counts at once.
   * Undefined for a person without events.
   */
  async verdict(
    predicate: Predicate,
    view: (facts: PersonFacts) => Facts = (facts) => facts,
  ): Promise<Verdict | undefined> {
    if (!this.hasEvents) return undefined;
    const verdict = await evaluate(predicate, view(this.facts));
    if (!verdict.holds || !namesConsent(predicate)) return verdict;
    this.#presumed ??= this.#readPresumed();
    const presumed = await this.#presumed;
    return presumed === undefined ? verdict : await evaluate(predicate, view(presumed));
  }

  /** As `verdict`, for a condition with failing parts. Undefined if the working parts do not decide it. */
  async decide(predicate: PartialPredicate): Promise<boolean | undefined> {
    const holds = await decide(predicate, this.facts);
    if (holds === false || !workingPartsOf(predicate).some(namesConsent)) return holds;
    this.#presumed ??= this.#readPresumed();
    const holdsIfLinked = await this.#presumed.then(
      (presumed) => presumed === undefined || decide(predicate, presumed),
      unknownIfFailed,
    );
    return holdsIfLinked && holds;
  }
}
