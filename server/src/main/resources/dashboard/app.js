// The shell of the page: navigation, bar, the present screen, dialogs. Screens load when first
// shown, so that the first paint waits for the overview alone.
import { html } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { Part, Watch } from './core/part.js';
import { router } from './core/router.js';
import { live, subscribe } from './core/live.js';
import { smallFleet } from './core/fleet.js';
import { isOrdinary } from './core/roles.js';
import { begin, dismissWarning, session } from './core/session.js';
import { screenNamed } from './screens.js';
import { warningMark } from './parts/marks.js';
import './parts/side-nav.js';
import './parts/top-bar.js';
import './parts/cli-footer.js';
import './parts/dialogs.js';
import './parts/sign-in.js';

class App extends Part {
  static properties = { loaded: { state: true }, failed: { state: true } };

  constructor() {
    super();
    this.loaded = new Set();
    this.small = smallFleet();
    new Watch(this, live, 'state');
    session.addEventListener('session', () => this.follow());
    this.routed = () => this.follow();
  }

  connectedCallback() {
    super.connectedCallback();
    router.addEventListener('route', this.routed);
    // The size of the fleet decides what to ask for; it comes with the first numbers.
    live.addEventListener('cluster', () => {
      if (smallFleet() === this.small) return;
      this.small = smallFleet();
      this.follow();
    });
    document.querySelector('[data-skip]')?.addEventListener('click', (event) => {
      event.preventDefault();
      this.querySelector('main').focus();
    });
    begin();
  }

  async follow() {
    if (session.needed) {
      this.requestUpdate();
      return;
    }
    if (session.who && /^#?\/?$/.test(location.hash)) {
      location.replace(isOrdinary() ? '#/home' : '#/overview');
      return;
    }
    const { screen, argument } = router.route;
    const known = screenNamed(screen);
    if (known) {
      subscribe(known.topics(argument));
      document.title = `${known.parent && argument ? `${known.title} ${argument}` : known.title} · Stoker`;
      if (!this.loaded.has(screen)) {
        try {
          await import(`./screens/${known.name}.js`);
          this.loaded = new Set([...this.loaded, screen]);
          this.failed = undefined;
        } catch (failure) {
          this.failed = failure.message;
        }
      }
    }
    this.requestUpdate();
  }

  render() {
    const { screen, argument, filters } = router.route;
    const known = screenNamed(screen);
    if (session.needed) return html`<main id="main" class="alone" tabindex="-1"><sign-in></sign-in></main>`;
    const cli = known?.cli(argument, filters);
    return html`
      <side-nav .screen=${screen}></side-nav>
      <div class="column">
        <top-bar></top-bar>
        ${this.banner()}
        <main id="main" tabindex="-1">
          ${warningMark(session.warning && html`Signed in with a warning: ${session.warning} <button class="small" @click=${dismissWarning}>Dismiss</button>`)}
          ${this.body(known, screen, argument)}</main>
        ${cli ? html`<cli-footer .command=${cli}></cli-footer>` : ''}
      </div>
      <dialog-host></dialog-host>
      <toast-stack aria-live="polite"></toast-stack>`;
  }

  body(known, screen, argument) {
    if (!known) {
      return html`<div class="empty"><b>There is no screen “${screen}”</b>
        <a class="quiet-link" href="#/overview">Go to the overview</a></div>`;
    }
    if (this.failed && !this.loaded.has(screen)) return html`<div class="problem" role="alert"><b>This screen did not load</b><br>${this.failed}</div>`;
    // Keyed, so that no screen keeps the state of the object before.
    return this.loaded.has(screen) ? keyed(argument, known.view(argument)) : '';
  }

  banner() {
    if (live.state === 'live') return '';
    if (live.problem?.status) return html`<div class="stale-banner" role="alert">${live.problem.title}. ${live.problem.message}</div>`;
    if (!live.lastAt) return '';
    const seconds = Math.round((Date.now() - live.lastAt) / 1000);
    return html`<div class="stale-banner" role="status">
      Last update ${seconds} s ago. The numbers below are old; the page keeps trying to reconnect.</div>`;
  }
}
customElements.define('stoker-app', App);
