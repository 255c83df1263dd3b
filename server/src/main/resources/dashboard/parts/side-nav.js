import { Part, Watch, html, nothing } from '../core/part.js';
import { follow } from '../core/download.js';
import { live } from '../core/live.js';
import { icon } from './icons.js';
import { navigation, screenNamed } from '../screens.js';
import { isOrdinary, seesAll } from '../core/roles.js';

// The way to every screen, with the counts that call for attention.
class SideNav extends Part {
  static properties = { screen: {}, unfolded: { state: true } };

  constructor() {
    super();
    new Watch(this, live, 'cluster');
  }

  // On a phone the links scroll sideways.
  updated(changed) {
    if (changed.has('screen')) this.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }

  render() {
    const at = screenNamed(this.screen)?.parent ?? this.screen;
    const folded = isOrdinary() && !this.unfolded;
    const shown = navigation().filter(({ name, daily }) => !folded || daily || name === at);
    return html`
      <a class="brand" href=${isOrdinary() ? '#/home' : '#/overview'} aria-label="Stoker, first screen"><b>Stoker</b></a>
      <nav aria-label="Screens">${shown.map(({ name, title, key }) => html`
        <a class="nav-link" href=${`#/${name}`} title=${`${title} (g ${key})`}
          aria-current=${at === name ? 'page' : nothing}>${icon(name)}<span>${title}</span>${this.badge(name)}</a>`)}
        ${folded ? html`<button class="nav-link plain" title="All screens" @click=${() => { this.unfolded = true; }}>${icon('overview')}<span>Cluster…</span></button>` : ''}
      </nav>
      <div class="nav-foot">
        <span>${live.cluster ? `v${live.cluster.version}` : ''}</span>
        <a href="/docs">API</a>${seesAll() ? html`<a href="/metrics" @click=${follow}>Metrics</a>` : ''}
      </div>`;
  }

  badge(name) {
    const c = live.cluster;
    if (!c) return '';
    if (name === 'jobs' && c.jobs.pending) return html`<span class="count" title="pending">${c.jobs.pending}</span>`;
    if (name === 'faults' && c.openFaults) return html`<span class="count hot" title="open">${c.openFaults}</span>`;
    if (name === 'nodes' && c.nodes.lost) return html`<span class="count hot" title="lost">${c.nodes.lost}</span>`;
    return '';
  }
}
customElements.define('side-nav', SideNav);
