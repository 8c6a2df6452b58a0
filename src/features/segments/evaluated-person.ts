import { withFacts } from '../base/reading/missing-fact.js';
import type { Reading } from '../base/reading/reading.js';
import { isAsStored } from '../identity/presumed-links.js';
import { readPerson, storedPerson } from '../person-reads/person-reading.js';
import { namesConsent } from './consented-contact.js';
import { evaluate, type Facts, type Verdict } from './evaluate.js';
import { decide, unknownIfFailed, workingPartsOf } from './partial-predicate.js';
import type { FactSources } from './person-facts.js';
import type { PartialPredicate, Predicate } from './predicate.js';
import { ReadingFacts } from './reading-facts.js';

/** A person whose segments a caller asks for. */
export class EvaluatedPerson {
  /** The facts of the customers that stored links join. */
  readonly facts: ReadingFacts;
  /** A person without events is in no segment. */
  readonly hasEvents: boolean;
  readonly #readPresumed: () => Promise<ReadingFacts | undefined>;
  #presumed: Promise<ReadingFacts | undefined> | undefined;

  private constructor(
    facts: ReadingFacts,
    hasEvents: boolean,
    readPresumed: () => Promise<ReadingFacts | undefined>,
  ) {
    this.facts = facts;
    this.hasEvents = hasEvents;
    this.#readPresumed = readPresumed;
  }

  static async read(sources: FactSources, customerId: string, reading: Reading): Promise<EvaluatedPerson> {
    const { person, firstStream } = await storedPerson(sources.services, customerId, reading);
    const readPresumed = async () => {
      const whole = await readPerson(sources.services, person.personId, reading);
      return isAsStored(whole) ? undefined : new ReadingFacts(sources, whole.person, reading);
    };
    return new EvaluatedPerson(
      new ReadingFacts(sources, person, reading),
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
    view: (facts: ReadingFacts) => Facts = (facts) => facts,
  ): Promise<Verdict | undefined> {
    if (!this.hasEvents) return undefined;
    const verdict = await verdictOn(predicate, view(this.facts));
    if (!verdict.holds || !namesConsent(predicate)) return verdict;
    this.#presumed ??= this.#readPresumed();
    const presumed = await this.#presumed;
    return presumed === undefined ? verdict : await verdictOn(predicate, view(presumed));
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

function verdictOn(predicate: Predicate, facts: Facts): Promise<Verdict> {
  return withFacts(() => evaluate(predicate, facts));
}
