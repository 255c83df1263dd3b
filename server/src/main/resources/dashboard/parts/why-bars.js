import { Part, html } from '../core/part.js';
import { link } from '../core/router.js';
import { bar } from './marks.js';

// Why jobs wait: one bar a reason, longest first, with one example in words.
class WhyBars extends Part {
  static properties = { reasons: { attribute: false } };

  render() {
    if (!this.reasons) return html`<p class="faint">…</p>`;
    if (!this.reasons.length) return html`<p class="muted">No job is pending.</p>`;
    const most = this.reasons[0].jobs;
    return html`<ul class="why-bars">${this.reasons.slice(0, 6).map((r) => html`<li>
      <a href=${link('jobs', '', { state: 'PENDING' })} title=${r.example}>
        <span>${r.code}</span>${bar(r.jobs / most, 'warn', `${r.code}: ${r.jobs} jobs`)}<b>${r.jobs}</b></a>
      <small class="faint clip-text" title=${r.example}>${r.example}</small></li>`)}</ul>`;
  }
}
customElements.define('why-bars', WhyBars);
