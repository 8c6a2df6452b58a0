export interface Outcome {
  readonly text: string;
  /** The change was made, but something is left to do. */
  readonly isPartial?: boolean;
}

/** Reports the latest change until it is dismissed. The region always exists, so screen readers announce its text. */
export function OutcomeNotice({ outcome, onDismiss }: { outcome?: Outcome; onDismiss(): void }) {
  return (
    <div class="outcome" role="status">
      {outcome && (
        <p class={outcome.isPartial ? 'notice warning' : 'notice good'}>
          <span>{outcome.text}</span>
          <button type="button" class="link" onClick={onDismiss}>
            Dismiss
          </button>
        </p>
      )}
    </div>
  );
}
