/** The fields of a form in a dialog, with the sentence that says what is wrong with one. */
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useLayoutEffect, useRef } from 'preact/hooks';
import type { FormFailure } from '../form-state.js';
import { sentence } from '../format.js';

/** Only one dialog is open, and it has one failure. */
const PROBLEM_ID = 'field-problem';

export const FailureContext = createContext<FormFailure | undefined>(undefined);

interface FormFieldProps {
  /** The name of the control in `children`. */
  name: string;
  label: ComponentChildren;
  children: ComponentChildren;
}

/** Shows a `FieldError` for its name, and moves the focus to its control. */
export function FormField({ name, label, children }: FormFieldProps) {
  const failure = useContext(FailureContext);
  const problem = failure?.field === name ? failure : undefined;
  const labelled = useRef<HTMLLabelElement>(null);
  useLayoutEffect(() => {
    if (problem === undefined) return;
    const control = labelled.current!.control!;
    control.setAttribute('aria-invalid', 'true');
    control.setAttribute('aria-describedby', PROBLEM_ID);
    control.focus();
    return () => {
      control.removeAttribute('aria-invalid');
      control.removeAttribute('aria-describedby');
    };
  }, [problem]);
  return (
    <div class="form-field">
      {/* biome-ignore lint/a11y/noLabelWithoutControl: The control is in `children`. */}
      <label ref={labelled}>
        {label}
        {children}
      </label>
      {problem && (
        <p id={PROBLEM_ID} class="danger" role="alert">
          {sentence(problem.message)}
        </p>
      )}
    </div>
  );
}
