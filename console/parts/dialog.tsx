import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Failure } from './page.js';

interface DialogProps {
  title: string;
  onClose(): void;
  children: ComponentChildren;
}

/** The browser keeps the focus inside, closes it on Escape, and gives the focus back. */
export function Dialog({ title, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <h2>{title}</h2>
      {children}
      <button type="button" class="close" aria-label="Close" onClick={closeDialog}>
        ×
      </button>
    </dialog>
  );
}

function closeDialog({ target }: Event): void {
  (target as Element).closest('dialog')?.close();
}

interface ChangeProps {
  label: string;
  question: string;
  /** Default: true. */
  isAllowed?: boolean;
  isDangerous?: boolean;
  /** The consequences, and the fields of the form. */
  children: ComponentChildren;
  run(form: FormData): Promise<unknown>;
  onDone(): void;
}

/** A button for a change, which is made only after a confirmation. */
export function Change(props: ChangeProps) {
  const { label, question, isAllowed = true, isDangerous } = props;
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        class={isDangerous ? 'danger' : undefined}
        disabled={!isAllowed}
        title={isAllowed ? undefined : 'Your account lacks the right to do this'}
        onClick={() => setOpen(true)}
      >
        {label}
      </button>
      {isOpen && (
        <Dialog title={question} onClose={() => setOpen(false)}>
          <Confirmation {...props} />
        </Dialog>
      )}
    </>
  );
}

function Confirmation({ label, isDangerous, children, run, onDone }: ChangeProps) {
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    try {
      await run(new FormData(event.target as HTMLFormElement));
      closeDialog(event);
      onDone();
    } catch (thrown) {
      setError(thrown as Error);
      setBusy(false);
    }
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Failure error={error} />
      <div class="row end">
        <button type="button" onClick={closeDialog}>
          Cancel
        </button>
        <button type="submit" class={isDangerous ? 'primary danger' : 'primary'} aria-busy={isBusy}>
          {label}
        </button>
      </div>
    </form>
  );
}
