import { Part, Watch, html } from '../core/part.js';
import { session, signIn } from '../core/session.js';
import { findProvider, redirectTo } from '../core/oidc.js';

// Shown instead of a screen to who has not signed in.
class SignIn extends Part {
  static properties = { provider: { state: true }, problem: { state: true } };

  constructor() {
    super();
    new Watch(this, session, 'session');
    findProvider().then((provider) => { this.provider = provider; }, (problem) => { this.problem = problem; });
  }

  render() {
    const problem = session.problem ?? this.problem;
    return html`<section class="panel stack sign-in" aria-labelledby="sign-in">
      <div class="brand"><h1 id="sign-in">Sign in to Stoker</h1></div>
      ${this.provider ? html`<button class="primary" data-issuer @click=${() => redirectTo(this.provider)}>Sign in at ${new URL(this.provider.issuer).host}</button>` : ''}
      <p class="hint">${this.provider ? 'Or run' : 'Run'} <code>stoker dashboard</code> in a terminal and open its link, or paste a token.</p>
      <form class="stack" @submit=${this.send}>
        <label class="field"><span>Token</span><input type="password" name="token" required maxlength="16384" autofocus autocomplete="off" spellcheck="false"></label>
        <button class=${this.provider ? '' : 'primary'}>Sign in</button>
      </form>
      <p class="hint muted">An administrator makes one with <code>stoker token create USER</code>.</p>
      ${problem ? html`<div class="problem" role="alert"><b>${problem.title}</b><br>${problem.message}</div>` : ''}
    </section>`;
  }

  send(event) {
    event.preventDefault();
    signIn({ token: new FormData(event.target).get('token').trim() });
  }
}
customElements.define('sign-in', SignIn);
