// Signing in at the cluster's OpenID Connect issuer: the authorization code flow with PKCE.
import { Problem, get, post } from './api.js';

const KEY = 'stoker-oidc';

/** @import { Provider } from 'types/oidc.js' */

/** @param {Uint8Array} bytes */
const base64url = (bytes) =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');
const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));
const redirectUri = () => `${location.origin}/ui/`;

/** @returns {Promise<Provider | undefined>} undefined when the cluster has no issuer */
export const findProvider = () =>
  get('/api/v1/oidc', undefined).catch((/** @type {Problem} */ problem) => {
    if (problem.status !== 404 && problem.status !== 0) throw problem;
  });

/** @param {Provider} provider */
export async function redirectTo({ clientId, authorizationUrl, scope }) {
  const pending = { state: random(), verifier: random(), hash: location.hash };
  sessionStorage.setItem(KEY, JSON.stringify(pending));
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(pending.verifier));
  const url = new URL(authorizationUrl);
  const parameters = {
    response_type: 'code',
    client_id: clientId,
    redirect_uri: redirectUri(),
    scope,
    state: pending.state,
    code_challenge: base64url(new Uint8Array(digest)),
    code_challenge_method: 'S256',
  };
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  location.assign(url);
}

export const isRedirected = () => new URLSearchParams(location.search).has('state');

/**
 * Exchanges the code in the address for a token, and returns to the screen at which the sign-in began.
 * @returns {Promise<{token: string, warning?: ?string}>}
 */
export async function redeem() {
  const answer = new URLSearchParams(location.search);
  const { state, verifier, hash = '' } = JSON.parse(sessionStorage.getItem(KEY) ?? '{}');
  sessionStorage.removeItem(KEY);
  history.replaceState(null, '', location.pathname + hash);
  dispatchEvent(new Event('hashchange'));
  const code = answer.get('code');
  const expected = answer.get('state') === state;
  if (!code || !expected) {
    const detail = expected
      ? `The issuer answered: ${answer.get('error_description') ?? answer.get('error')}`
      : 'It did not begin in this tab. Sign in again.';
    throw new Problem(401, { title: 'The sign-in was refused', detail });
  }
  return await post('/api/v1/oidc/tokens', { code, verifier, redirectUri: redirectUri() });
}
