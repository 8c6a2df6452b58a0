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

interface ChangeProps<Result> {
  label: string;
  /** Makes the button a small link with this text. `label` stays its name for screen readers. */
  short?: string;
  /** The text of the confirming button. Default: `label`. */
  action?: string;
  question: string;
  /** If false, there is no button. Default: true. */
  isAllowed?: boolean;
  isDangerous?: boolean;
  /** The consequences, and the fields of the form. */
  children: ComponentChildren;
  run(form: FormData): Promise<Result>;
  onDone(result: Result): void;
}

/** A button for a change, which is made only after a confirmation. */
export function Change<Result>(props: ChangeProps<Result>) {
  const { label, short, question, isAllowed = true, isDangerous } = props;
  const [isOpen, setOpen] = useState(false);
  const [error, setError] = useState<Error>();
  // Closing the dialog does not stop its request, so a failure opens it again.
  const open = (failure?: Error) => {
    setError(failure);
    setOpen(true);
  };
  if (!isAllowed) return null;
  return (
    <>
      <button
        type="button"
        class={[short && 'link', isDangerous && 'danger'].filter(Boolean).join(' ')}
        aria-label={short && label}
        onClick={() => open()}
      >
        {short ?? label}
      </button>
      {isOpen && (
        <Dialog title={question} onClose={() => setOpen(false)}>
          <Confirmation {...props} error={error} onFailure={open} />
        </Dialog>
      )}
    </>
  );
}

function Confirmation<Result>({
  label,
  action = label,
  isDangerous,
  children,
  run,
  onDone,
  error,
  onFailure,
}: ChangeProps<Result> & { error?: Error; onFailure(error: Error): void }) {
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    try {
      const result = await run(new FormData(event.target as HTMLFormElement));
      closeDialog(event);
      onDone(result);
    } catch (thrown) {
      onFailure(thrown as Error);
      setBusy(false);
    }
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Failure error={error} />
      <div class="row end">
        <button type="button" disabled={isBusy} onClick={closeDialog}>
          Cancel
        </button>
        <button type="submit" class={isDangerous ? 'primary danger' : 'primary'} aria-busy={isBusy}>
          {action}
        </button>
      </div>
    </form>
  );
}

/** The field that guards a removal. */
export function TypedId({ id }: { id: string }) {
  return (
    <label>
      <span>
        Type <code>{id}</code> to confirm
      </span>
      <input name="id" autocomplete="off" autocapitalize="off" required />
    </label>
  );
}

export function checkTypedId(form: FormData, id: string): void {
  if (String(form.get('id')).trim() !== id.trim()) throw new Error(`type ${id} to confirm`);
}
