import * as openid from 'openid-client';
import type { BegunSignIn } from '../../ports/identity-provider.js';
import { requestProvider } from './provider-request.js';

export async function authorizationRequest(
  provider: openid.Configuration,
  redirectUri: string,
  furtherScopes: readonly string[],
): Promise<BegunSignIn> {
  const state = openid.randomState();
  const nonce = openid.randomNonce();
  const verifier = openid.randomPKCECodeVerifier();
  const url = openid.buildAuthorizationUrl(provider, {
    redirect_uri: redirectUri,
    scope: ['openid', 'email', ...furtherScopes].join(' '),
    code_challenge: await openid.calculatePKCECodeChallenge(verifier),
    code_challenge_method: 'S256',
    state,
    nonce,
  });
  return { url: url.href, state, secret: [state, nonce, verifier].join('.') };
}

/**
 * Whether the provider refuses every sign-in of this client that requests the scope. Its metadata does not say, so the
 * node sends a request without a user (OpenID Connect Core, 3.1.2.1). The result is false if that request fails.
 */
export async function forbidsScope(
  provider: openid.Configuration,
  redirectUri: string,
  scope: string,
): Promise<boolean> {
  const url = new URL((await authorizationRequest(provider, redirectUri, [scope])).url);
  url.searchParams.set('prompt', 'none');
  const answer = await requestProvider(url, { method: 'GET' }).catch(() => undefined);
  // Amazon Cognito puts the code into the description.
  return /[?&]error(_description)?=invalid_scope\b/.test(answer?.headers.get('location') ?? '');
}
