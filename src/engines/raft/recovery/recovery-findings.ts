import type { Finding, Losses, Severity } from '../../../core/recovery-report.js';

/** The most findings that are listed. Further ones are only counted, because a store can have millions of rows. */
const FINDINGS_MAX = 1000;

/** Collects the findings for the report, in bounded memory. */
export class RecoveryFindings {
  /** What is permanently lost. */
  readonly lost: Partial<Losses> = {};
  private readonly kept: Finding[] = [];
  private readonly leftOut: Record<Severity, number> = { damage: 0, warning: 0, note: 0 };
  private wrongCount = 0;

  damage(where: string, what: string): void {
    this.add({ severity: 'damage', where, what });
  }

  warning(where: string, what: string): void {
    this.add({ severity: 'warning', where, what });
  }

  /** Records a finding that is not a problem. */
  note(where: string, what: string): void {
    this.add({ severity: 'note', where, what });
  }

  /** The number of problems so far. Callers compare two readings to see whether a step found any. */
  get problems(): number {
    return this.wrongCount;
  }

  get findings(): Finding[] {
    const leftOut = Object.entries(this.leftOut) as [Severity, number][];
    const rest = leftOut
      .filter(([, count]) => count > 0)
      .map(([severity, count]) => ({ severity, where: 'and more', what: `${count} findings like these` }));
    return [...this.kept, ...rest];
  }

  lose(kind: keyof Losses, count = 1): void {
    if (count > 0) this.lost[kind] = (this.lost[kind] ?? 0) + count;
  }

  private add(finding: Finding): void {
    if (finding.severity !== 'note') this.wrongCount++;
    if (this.kept.length < FINDINGS_MAX) this.kept.push(finding);
    else this.leftOut[finding.severity]++;
  }
}
