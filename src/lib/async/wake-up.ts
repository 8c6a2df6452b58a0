/** Wakes a waiting loop: `ring` resolves `rung`. A ring is remembered until `reset`, so an early one is not lost. */
export class WakeUp {
  private hasRung = false;
  private wake: (() => void) | undefined;

  ring(): void {
    this.hasRung = true;
    this.wake?.();
  }

  reset(): void {
    this.hasRung = false;
  }

  /** Resolves once `ring` has been called. Only one caller may wait at a time. */
  async rung(): Promise<void> {
    if (this.hasRung) return;
    await new Promise<void>((resolve) => {
      this.wake = resolve;
    });
    this.wake = undefined;
  }
}
