import { Part, Watch, html, nothing } from '../core/part.js';
import { live } from '../core/live.js';
import { icon, brandMark } from './icons.js';
import { navigation, screenNamed } from '../screens.js';
import { seesAll } from '../core/roles.js';

// The way to every screen, with the counts that call for attention.
class SideNav extends Part {
  static properties = { screen: {} };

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
    return html`
      <a class="brand" href="#/overview" aria-label="Stoker, overview">${brandMark()}<b>Stoker</b></a>
      <nav aria-label="Screens">${navigation().map(({ name, title, key }) => html`
        <a class="nav-link" href=${`#/${name}`} title=${`${title} (g ${key})`}
          aria-current=${at === name ? 'page' : nothing}>${icon(name)}<span>${title}</span>${this.badge(name)}</a>`)}
      </nav>
      <div class="nav-foot">
        <span>${live.cluster ? `v${live.cluster.version}` : ''}</span>
        <a href="/docs">API</a>${seesAll() ? html`<a href="/metrics">Metrics</a>` : ''}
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
