import { call, get, query } from '../core/api.js';
import { Fresh, html } from '../core/part.js';
import { filters, refine } from '../core/router.js';
import { attempt, confirm } from '../core/says.js';

/** A collection of the API, with a search field and buttons that change its items. */
export class ResourceList extends Fresh {
  /** @param {import('../core/part.js').Part} host @param {string} kind such as `users` */
  constructor(host, kind) {
    super(
      host,
      (/** @type {AbortSignal} */ signal) => get(`/api/v1/${kind}${query({ limit: 200, q: filters()[kind] })}`, signal),
      5_000,
    );
    this.kind = kind;
  }

  searchField() {
    return html`<input type="search" maxlength="128" placeholder="Filter by name" aria-label=${`Filter ${this.kind}`}
      value=${filters()[this.kind] ?? ''} @input=${(/** @type {{target: HTMLInputElement}} */ event) => {
        refine({ [this.kind]: event.target.value });
        this.refresh();
      }}>`;
  }

  /**
   * @param {'Delete' | 'Revoke' | 'Pause' | 'Resume' | 'Disable' | 'Enable' | 'Cancel' | 'Requeue'} label
   * @param {string} name the item
   * @param {string} [warning] must be confirmed first
   */
  button(label, name, warning) {
    const verb = label.toLowerCase();
    const path = `/api/v1/${this.kind}/${encodeURIComponent(name)}`;
    const send = () =>
      ['delete', 'revoke'].includes(verb) ? call('DELETE', path) : call('POST', `${path}/${verb}`, {});
    const click = async () => {
      if (warning && !(await confirm({ title: `${label} ${name}?`, text: warning, yes: label }))) return;
      if (await attempt(`${name} ${verb === 'cancel' ? 'cancelle' : verb}d`, send)) this.refresh();
    };
    return html` <button class=${warning ? 'small danger' : 'small'} @click=${click}>${label}</button>`;
  }
}
