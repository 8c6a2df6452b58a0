import { CUSTOMER_STATE_LIMITS } from '../../../src/core/shop/customer-state.js';
import type { AppendRecord, FinalStreams, History, QuestionRecord } from '../history.js';
import { parityOf } from '../sim-questions.js';
import { lengthBefore } from './known-lengths.js';
import { Removals } from './removals.js';
import { removedLengths } from './removed-stays-removed.js';
import { Violation } from './violation.js';

/**
 * What indexes and projections say. Every append that was acknowledged before a question began is in its answer, under its
 * key and once; none that was refused is, nor one that nobody has made. A removal takes its customer's appends out of
 * what goes by customer, for good. Elsewhere they stay if they were counted in time.
 * Where partitions were split, sums that both have a part of are merged in any order.
 */
export function checkQuestions(history: History, final: FinalStreams, isSplit = false): void {
  if (history.questions.length === 0) return;
  const judge = new AnswerJudge(history, final, isSplit);
  for (const question of history.questions)
    if (question.completedAt < Number.POSITIVE_INFINITY) judge.check(question);
}

class AnswerJudge {
  private readonly history: History;
  private readonly isSplit: boolean;
  private readonly appends: ReadonlyMap<string, AppendRecord>;
  private readonly removals: Removals;
  private readonly removed: ReturnType<typeof removedLengths>;
  /** Of appends that are there in the end, also of those that nobody was told of. */
  private readonly revisions = new Map<string, number>();

  constructor(history: History, final: FinalStreams, isSplit: boolean) {
    this.history = history;
    this.isSplit = isSplit;
    this.appends = new Map(history.appends.map((append) => [append.appendId, append]));
    this.removals = new Removals(history);
    this.removed = removedLengths(history, ({ key }) => key);
    for (const values of final.values())
      for (const [revision, appendId] of values.entries()) this.revisions.set(appendId, revision);
  }

  check(question: QuestionRecord): void {
    const { client, of, entries, equals } = question;
    const told = new Set<string>();
    for (const { key, appendIds } of entries) {
      for (const appendId of appendIds) {
        if (told.has(appendId)) violated(`${client} was told of ${appendId} twice by ${of}`);
        told.add(appendId);
        this.checkTold(question, key, appendId);
      }
      this.checkOrder(question, appendIds);
    }
    for (const append of this.history.appends) {
      if (told.has(append.appendId) || (equals !== undefined && equals !== append.appendId)) continue;
      this.checkLeftOut(question, append);
    }
  }

  private checkTold(
    { client, of, invokedAt, completedAt }: QuestionRecord,
    key: string,
    appendId: string,
  ): void {
    const append = this.appends.get(appendId);
    const what = `${client} was told of ${appendId} for ${key} by ${of}`;
    if (append === undefined || append.invokedAt > completedAt)
      violated(`${what}, which nobody had appended`);
    if (append.outcome === 'refused') violated(`${what}, which was refused`);
    const revision = append.revision ?? this.revisions.get(appendId);
    if (of !== 'parity' && append.key !== key) violated(`${what}, and it is of ${append.key}`);
    if (revision === undefined) return;
    if (of === 'parity' && parityOf(revision) !== key) violated(`${what}, and has revision ${revision}`);
    const gone = of === 'parity' ? 0 : lengthBefore(this.removed.get(append.key) ?? [], invokedAt);
    if (revision < gone) violated(`${what}, when all before ${gone} was removed`);
  }

  /** Of each customer's appends, as far as anybody knows their revisions. */
  private checkOrder({ client, of }: QuestionRecord, appendIds: readonly string[]): void {
    if (of === 'parity' && this.isSplit) return;
    const last = new Map<string, number>();
    for (const appendId of appendIds) {
      const { key, revision = this.revisions.get(appendId) ?? Number.POSITIVE_INFINITY } =
        this.appends.get(appendId)!;
      if (revision === Number.POSITIVE_INFINITY) continue;
      if (revision < (last.get(key) ?? 0)) violated(`${client} was told of ${appendId} too late by ${of}`);
      last.set(key, revision);
    }
  }

  private checkLeftOut(question: QuestionRecord, append: AppendRecord): void {
    const { client, of, invokedAt, completedAt } = question;
    const { appendId, key, outcome } = append;
    if (outcome !== 'ok' || append.completedAt > invokedAt) return;
    if (this.removals.mayHaveTaken(key, append.invokedAt, completedAt)) return;
    if (of === 'tag' && append.revision! >= CUSTOMER_STATE_LIMITS.tagsMax) return;
    violated(`${client} was not told of ${appendId} for ${key} by ${of}, which was acknowledged before`);
  }
}

function violated(message: string): never {
  throw new Violation('questions', message);
}
