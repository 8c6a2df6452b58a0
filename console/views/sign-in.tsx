import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ApiError } from '../api.js';
import { Failure, Heading } from '../parts/page.js';
import { PortLink } from '../parts/port-link.js';
import { useResource } from '../resource.js';
import { goToProvider, signInWithToken } from '../sign-in.js';

export function SignIn({ reason }: { reason: Error | undefined }) {
  const [error, setError] = useState(reason);
  const provider = useResource<{ provider?: string }>('sign-in').value?.provider;
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const submit = (event: Event) => {
    event.preventDefault();
    signInWithToken(input.current!.value.trim()).catch(setError);
  };
  return (
    <main>
      <form class="card stack sign-in" onSubmit={submit}>
        <span class="brand">
          <img src="icon.svg" alt="" />
          Ringfold
        </span>
        <Heading title="Sign in" />
        <Failure error={error} />
        {error instanceof ApiError && error.httpPort && (
          <PortLink port={error.httpPort} link={location.hash} />
        )}
        {provider !== undefined && (
          <button type="button" class="primary" onClick={() => goToProvider().catch(setError)}>
            Continue with {provider}
          </button>
        )}
        <label>
          {provider === undefined ? 'Token' : 'Or use a token'}
          <input ref={input} type="password" autocomplete="current-password" required />
        </label>
        <button type="submit" class={provider === undefined ? 'primary' : undefined}>
          Sign in
        </button>
        <p class="muted">
          Access comes from <code>ringfold access grant</code>.
        </p>
      </form>
    </main>
  );
}
