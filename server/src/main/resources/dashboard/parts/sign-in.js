import { Part, Watch, html } from '../core/part.js';
import { session, signIn } from '../core/session.js';
import { brandMark } from './icons.js';

// Shown instead of a screen to who has not signed in.
class SignIn extends Part {
  constructor() {
    super();
    new Watch(this, session, 'session');
  }

  render() {
    return html`<section class="panel stack sign-in" aria-labelledby="sign-in">
      <div class="brand">${brandMark()}<h1 id="sign-in">Sign in to Stoker</h1></div>
      <p class="hint">Run <code>stoker dashboard</code> in a terminal and open its link, or paste a token.</p>
      <form class="stack" @submit=${this.send}>
        <label class="field"><span>Token</span><input type="password" name="token" required maxlength="16384" autofocus autocomplete="off" spellcheck="false"></label>
        <button class="primary">Sign in</button>
      </form>
      <p class="hint muted">An administrator makes one with <code>stoker token create USER</code>.</p>
      ${session.problem ? html`<div class="problem" role="alert"><b>${session.problem.title}</b><br>${session.problem.message}</div>` : ''}
    </section>`;
  }

  send(event) {
    event.preventDefault();
    signIn({ token: new FormData(event.target).get('token').trim() });
  }
}
customElements.define('sign-in', SignIn);
