import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { signIn } from '../api.js';
import { Failure, Heading } from '../parts/page.js';

export function SignIn({ reason }: { reason: Error | undefined }) {
  const [error, setError] = useState(reason);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const submit = (event: Event) => {
    event.preventDefault();
    signIn(input.current!.value.trim()).catch(setError);
  };
  return (
    <main>
      <form class="card stack sign-in" onSubmit={submit}>
        <span class="brand">
          <img src="icon.svg" alt="" />
          Ringfold
        </span>
        <Heading title="Sign in" about="Your token stays in this browser tab." />
        <label>
          Token
          <input ref={input} type="password" autocomplete="current-password" required />
        </label>
        <Failure error={error} />
        <button type="submit" class="primary">
          Sign in
        </button>
        <p class="muted">
          An operator creates a token with <code>ringfold access grant</code>.
        </p>
      </form>
    </main>
  );
}
