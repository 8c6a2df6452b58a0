import * as openid from 'openid-client';
import type { VerifiedUser } from '../../core/access/listed-people.js';
import { RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/printable.js';
import { shorten } from '../../lib/shorten.js';
import type { IdentityProvider } from '../../ports/identity-provider.js';
import { hasVerifiedAddress, verifiedUser } from './user-claims.js';

/** @limit access Time for the sign-in provider to answer one request. Status 503. */
const PROVIDER_ANSWER_MS_MAX = 5000;
/** @limit access Sign-ins per node that wait for the provider. Status 429. */
export const WAITING_SIGN_INS_MAX = 32;
const REASON_LENGTH_MAX = 200;

export interface OpenIdOptions {
  oidcIssuer: string;
  oidcClientId: string;
  /** Empty for a public client. */
  oidcClientSecret: string;
  /** The redirect URIs. */
  consoleUrl: readonly string[];
}

/**
 * OpenID Connect's code flow with PKCE. Sign-ins are rare, so each step fetches the provider's metadata and keys anew.
 * New keys then work at once, and no browser is sent to a provider that is down.
 */
export class OpenIdProvider implements IdentityProvider {
  readonly name: string;
  readonly #options: OpenIdOptions;
  #waiting = 0;

  constructor(options: OpenIdOptions) {
    this.#options = options;
    this.name = new URL(options.oidcIssuer).host;
  }

  async begin(page: URL, needsGroups: boolean): Promise<{ url: string; secret: string }> {
    const redirectUri = this.#redirectUriOf(page);
    return await this.#ask(async (provider) => {
      const state = openid.randomState();
      const nonce = openid.randomNonce();
      const verifier = openid.randomPKCECodeVerifier();
      // The scope `groups` is not standard, and a provider may refuse a scope that it does not know.
      const asksForGroups = needsGroups && provider.serverMetadata().scopes_supported?.includes('groups');
      const url = openid.buildAuthorizationUrl(provider, {
        redirect_uri: redirectUri,
        scope: asksForGroups ? 'openid email groups' : 'openid email',
        code_challenge: await openid.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
        state,
        nonce,
      });
      return { url: url.href, secret: [state, nonce, verifier].join('.') };
    });
  }

  async finish(page: URL, secret: string, needsGroups: boolean): Promise<VerifiedUser> {
    const answer = new URL(page.search, this.#redirectUriOf(page));
    const [expectedState, expectedNonce, pkceCodeVerifier] = secret.split('.');
    // The library skips a check whose value is missing.
    if (!expectedNonce || !pkceCodeVerifier || answer.searchParams.get('state') !== expectedState)
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'the "state" of this sign-in is unknown: it took too long, or began in another tab or browser. Sign in again',
      );
    return await this.#ask(async (provider) => {
      const checks = { expectedState, expectedNonce, pkceCodeVerifier, idTokenExpected: true };
      const tokens = await openid.authorizationCodeGrant(provider, answer, checks);
      const claims = tokens.claims()!;
      const isComplete = hasVerifiedAddress(claims) && (!needsGroups || claims.groups !== undefined);
      if (isComplete || provider.serverMetadata().userinfo_endpoint === undefined)
        return verifiedUser(claims, {});
      return verifiedUser(claims, await openid.fetchUserInfo(provider, tokens.access_token, claims.sub));
    });
  }

  #redirectUriOf({ origin, pathname }: URL): string {
    const { consoleUrl } = this.#options;
    const uri = `${origin}${pathname}`;
    if (consoleUrl.includes(uri)) return uri;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a sign-in cannot return to ${shorten(uri, REASON_LENGTH_MAX)}, which is not in --console-url. Open ${consoleUrl[0]}`,
    );
  }

  async #ask<Result>(step: (provider: openid.Configuration) => Promise<Result>): Promise<Result> {
    if (this.#waiting >= WAITING_SIGN_INS_MAX)
      throw new RingfoldError('RESOURCE_EXHAUSTED', `too many sign-ins wait for ${this.name}; try again`);
    this.#waiting++;
    try {
      return await step(await this.#discover());
    } catch (thrown) {
      throw this.#failureOf(thrown);
    } finally {
      this.#waiting--;
    }
  }

  #discover(): Promise<openid.Configuration> {
    const { oidcIssuer, oidcClientId, oidcClientSecret } = this.#options;
    const issuer = new URL(oidcIssuer);
    // The configuration allows plain HTTP only on loopback.
    const plain = issuer.protocol === 'http:' ? [openid.allowInsecureRequests] : [];
    return openid.discovery(issuer, oidcClientId, undefined, authenticationBy(oidcClientSecret), {
      timeout: PROVIDER_ANSWER_MS_MAX / 1000,
      execute: [openid.enableNonRepudiationChecks, ...plain],
      [openid.customFetch]: (url, options) => this.#fetch(url, options as RequestInit),
    });
  }

  /** Distinguishes a provider that is down from one that refuses. */
  async #fetch(url: string, options: RequestInit): Promise<Response> {
    const down = (reason: string) =>
      new RingfoldError(
        'UNAVAILABLE',
        `the provider ${this.name} is not available (${reason}). Try again later, or use a token`,
      );
    const response = await fetch(url, options).catch((thrown) => {
      throw down(reasonOf(thrown));
    });
    if (response.status < 500) return response;
    await response.body?.cancel();
    throw down(`status ${response.status}`);
  }

  #failureOf(thrown: unknown): RingfoldError {
    const own = [thrown, Object(thrown).cause].find((error) => error instanceof RingfoldError);
    const message =
      `the sign-in at ${this.name} failed: ${reasonOf(thrown)}. ` +
      "If that happens again, ask an operator to compare the --oidc options with the provider's settings";
    return own ?? new RingfoldError('UNAUTHENTICATED', message);
  }
}

/** Basic is the default of OpenID Connect Discovery, section 3, but providers disagree on how to escape it. */
function authenticationBy(secret: string): openid.ClientAuth {
  if (secret === '') return openid.None();
  return (server, ...request) => {
    const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post');
    return (takesPost ? openid.ClientSecretPost : openid.ClientSecretBasic)(secret)(server, ...request);
  };
}

/** Takes only the OAuth error code or a message, because the errors of the library also hold tokens. */
function reasonOf(thrown: unknown): string {
  const { error, cause, message } = Object(thrown);
  const challenge = thrown instanceof openid.WWWAuthenticateChallengeError ? thrown.cause[0] : undefined;
  const reason =
    error ?? challenge?.parameters.error ?? ((cause instanceof Error && cause.message) || message);
  return printable(shorten(String(reason), REASON_LENGTH_MAX));
}
