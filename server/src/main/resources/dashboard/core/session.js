// Who is signed in. The token itself stays in a cookie that no script can read; the page keeps the
// word that the server wants beside it for changes.
import { get, call } from './api.js';
import { live, leave } from './live.js';
import { isRedirected, redeem } from './oidc.js';

const KEY = 'stoker-csrf';
const LINK = /^#sign-in=([0-9a-f]+)$/;

export const session = new EventTarget();
Object.assign(session, { who: undefined, needed: false, problem: undefined });

function set(fields) {
  Object.assign(session, fields);
  session.dispatchEvent(new Event('session'));
}

// A session that ended while the page was open.
live.addEventListener('stranger', () => {
  leave();
  set({ who: undefined, needed: true });
});

// The first question may have gone unanswered; without the role no action is offered.
live.addEventListener('hello', () => {
  if (!session.who && !session.needed) look();
});

// Signs in when the address holds a link's code, and finds out who is there.
export async function begin() {
  const code = LINK.exec(location.hash)?.[1];
  if (code) {
    location.replace('#/');
    await signIn({ code });
  } else if (isRedirected()) {
    await redeem().then(({ token, warning }) => signIn({ token }, warning), (problem) => set({ needed: true, problem }));
  } else {
    await look();
  }
}

async function look() {
  try {
    set({ who: await get('/api/v1/identity'), needed: false, problem: undefined });
  } catch (problem) {
    // Without an answer the page goes on as it is: the live stream says that there is none.
    set({ who: undefined, needed: problem.status === 401 });
  }
}

// `by` is {code} from a link or {token}.
export async function signIn(by, warning) {
  try {
    const { csrf } = await call('POST', '/api/v1/sessions', by);
    localStorage.setItem(KEY, csrf);
    session.warning = warning;
    leave();
    await look();
  } catch (problem) {
    set({ needed: true, problem });
  }
}

export const dismissWarning = () => set({ warning: undefined });

export async function signOut() {
  await call('DELETE', '/api/v1/sessions');
  localStorage.removeItem(KEY);
  sessionStorage.clear();
  leave();
  set({ who: undefined, needed: true, problem: undefined });
}
