import { ApiError, ask, CALLER_CHANGED, type Caller, send, TOKEN_ITEM } from './api.js';
import { dropAllDrafts, storeAllDrafts } from './drafts.js';

/** The view to show when the browser is back from the provider. */
const VIEW_ITEM = 'ringfold-view';
/** The node asks the provider up to five times, and its problem says more than a timeout here. */
const FINISH_MS_MAX = 30_000;
const SIGNED_OUT = 'signed-out';
const otherTabs = new BroadcastChannel('ringfold-session');

/** All tabs share the cookie, so each must show whose it is now. */
export function followOtherTabs(): void {
  otherTabs.onmessage = ({ data }) => {
    if (data === SIGNED_OUT) dropAllDrafts();
    dispatchEvent(new Event(CALLER_CHANGED));
  };
}

export async function signInWithToken(token: string): Promise<void> {
  if (!/^[!-~]+$/.test(token)) throw new Error('a token is one word, as `ringfold access grant` prints it');
  const headers = { authorization: `Bearer ${token}` };
  const { account } = await ask<Caller>('me', { headers });
  sessionStorage.removeItem(TOKEN_ITEM);
  const byCookie = await ask('session', { method: 'POST', headers })
    .then(() => ask<Caller>('me'))
    .catch(() => undefined);
  // A token must also work before the upgrade, while the cluster cannot agree on a key, and without cookies.
  if (byCookie?.account !== account || byCookie?.user !== undefined)
    sessionStorage.setItem(TOKEN_ITEM, token);
  otherTabs.postMessage('');
  dispatchEvent(new Event(CALLER_CHANGED));
}

export async function goToProvider(): Promise<void> {
  const page = `${location.origin}${location.pathname}`;
  const { url } = await send<{ url: string }>('POST', 'sign-in/begin', { page });
  sessionStorage.setItem(VIEW_ITEM, location.hash);
  storeAllDrafts();
  location.assign(url);
}

/** Finishes the sign-in if the provider has sent the browser here. */
export async function returnFromProvider(): Promise<void> {
  if (!new URLSearchParams(location.search).has('state')) return;
  const body = JSON.stringify({ page: location.href });
  const hash = sessionStorage.getItem(VIEW_ITEM) ?? '';
  history.replaceState(null, '', Object.assign(new URL(location.href), { search: '', hash }));
  sessionStorage.removeItem(VIEW_ITEM);
  await ask('sign-in/finish', {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json' },
    signal: AbortSignal.timeout(FINISH_MS_MAX),
  });
  sessionStorage.removeItem(TOKEN_ITEM);
  otherTabs.postMessage('');
}

/** Reloads the page, so that no data stays in it. */
export async function signOut(): Promise<void> {
  dropAllDrafts();
  sessionStorage.removeItem(TOKEN_ITEM);
  await ask('session', { method: 'DELETE' }).catch((error) => {
    // A page that may not write cannot have started a session.
    if (!(error instanceof ApiError && error.status === 403)) throw error;
  });
  otherTabs.postMessage(SIGNED_OUT);
  location.reload();
}
