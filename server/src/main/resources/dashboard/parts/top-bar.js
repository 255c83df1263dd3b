import { Part, Watch, html } from '../core/part.js';
import { live } from '../core/live.js';
import { keys } from '../core/keys.js';
import { go, router, refine } from '../core/router.js';
import { clock } from '../core/format.js';
import { session, signOut } from '../core/session.js';
import { icon } from './icons.js';

const WORDS = { live: 'live', connecting: 'connecting', stale: 'no news', lost: 'disconnected' };

// Which fleet this is, whether the picture is fresh, search, theme and help.
class TopBar extends Part {
  constructor() {
    super();
    new Watch(this, live, 'cluster', 'state');
    new Watch(this, router, 'route');
    new Watch(this, session, 'session');
    this.listen(keys, 'search', () => this.querySelector('input')?.focus());
    new Watch(this, window, 'stoker-theme');
  }

  render() {
    const dark = globalThis.stokerTheme.current() === 'dark';
    return html`
      <div class="fleet">${this.fleet()}</div>
      <div class="grow"></div>
      <span class="live" data-state=${live.state} role="status"><i></i>${WORDS[live.state]}${live.state === 'live'
        ? html`<span class="faint mono" aria-hidden="true">${clock(live.lastAt)}</span>` : ''}</span>
      <form class="search" role="search" @submit=${this.submit}>
        <input type="search" name="q" placeholder="Search jobs" aria-label="Search jobs" autocomplete="off"
          .value=${router.route.screen === 'jobs' ? router.route.filters.q ?? '' : ''}><kbd aria-hidden="true">/</kbd>
      </form>
      <button class="plain theme-toggle" @click=${() => globalThis.stokerTheme.toggle()}
        aria-label=${dark ? 'Switch to the light theme' : 'Switch to the dark theme'} title="Theme (t)">${icon(dark ? 'sun' : 'moon')}</button>
      <button class="plain" @click=${() => keys.dispatchEvent(new Event('help'))} aria-label="Keyboard help" title="Help (?)">${icon('help')}</button>
      ${session.who?.token ? html`<a class="name" href="#/users">${session.who.user}</a>
        <button class="small" @click=${signOut} title="Sign out (${session.who.role})">Sign out</button>` : ''}`;
  }

  fleet() {
    const nodes = live.cluster?.nodes;
    if (!nodes) return '';
    return html`
      ${nodes.real ? html`<span class="badge">${nodes.real}${nodes.simulated ? ' real' : ''} ${nodes.real === 1 ? 'node' : 'nodes'}</span>` : ''}
      ${nodes.simulated ? html`<span class="badge simulated">${nodes.simulated} simulated ${nodes.simulated === 1 ? 'node' : 'nodes'}</span>` : ''}
      ${this.controllers()}
      ${live.cluster.ready ? '' : html`<span class="badge why">not ready</span>`}`;
  }

  // Nothing where there is one. While this page's own controller is silent, the ways to the others.
  controllers() {
    const all = live.cluster.controllers ?? [];
    if (all.length < 2) return '';
    const silent = all.filter((one) => one.status.silentSeconds > 3).length;
    const words = all.map((one) => `${one.metadata.name}: ${one.status.role}, ${one.spec.http}`).join('\n');
    const others = live.state === 'lost' ? all.filter((one) => one.spec.http !== location.host) : [];
    return html`<span class="badge ${silent ? 'why' : ''}" title=${words}>${all.length} controllers${silent
      ? `, ${silent} silent` : ''}</span>
      ${others.map((one) => html`<a class="badge" href="//${one.spec.http}/">open at ${one.metadata.name}</a>`)}`;
  }

  submit(event) {
    event.preventDefault();
    const q = new FormData(event.target).get('q').trim();
    if (/^\d+(_\d+)?$/.test(q)) go('job', q);
    else if (router.route.screen === 'jobs') refine({ q });
    else go('jobs', '', { q });
    event.target.querySelector('input').blur();
  }
}
customElements.define('top-bar', TopBar);
