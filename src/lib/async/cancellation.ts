/** The part of an `AbortSignal` that a listener needs. */
export interface CancelSignal {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** The default reason of an abort, made once, because its stack trace costs more than the abort. */
export const ABORTED: unknown = AbortSignal.abort().reason;

/** Whether a call was cancelled. The signal is created only on request, because it costs more than many calls do. */
export class Cancellation implements CancelSignal {
  private controller: AbortController | undefined;
  private listeners: (() => void)[] | undefined;
  private isDone = false;

  get isCancelled(): boolean {
    return this.isDone;
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.isDone) this.controller.abort(ABORTED);
    return this.controller.signal;
  }

  get aborted(): boolean {
    return this.isDone;
  }

  addEventListener(_: 'abort', listener: () => void): void {
    if (this.listeners === undefined) this.listeners = [listener];
    else this.listeners.push(listener);
  }

  removeEventListener(_: 'abort', listener: () => void): void {
    const at = this.listeners?.indexOf(listener) ?? -1;
    if (at !== -1) this.listeners!.splice(at, 1);
  }

  cancel(): void {
    if (this.isDone) return;
    this.isDone = true;
    this.controller?.abort(ABORTED);
    for (const listener of this.listeners?.splice(0) ?? []) listener();
  }
}
