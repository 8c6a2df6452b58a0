/** Whether a call was cancelled. The signal is created only on request, because it costs more than many calls do. */
export class Cancellation {
  private controller: AbortController | undefined;
  private isDone = false;

  get isCancelled(): boolean {
    return this.isDone;
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.isDone) this.controller.abort();
    return this.controller.signal;
  }

  cancel(): void {
    this.isDone = true;
    this.controller?.abort();
  }
}
