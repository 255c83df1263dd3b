// The tokens of one service by key, user and model, and what a million of them cost.
import { Part, Fresh, html } from '../core/part.js';
import { get } from '../core/api.js';
import { count, trim } from '../core/format.js';
import { empty, problemMark } from './marks.js';

/** @import { Item } from 'types/token-usage.js' */

const MAX_ROWS = 100;

/** @param {?number} value */
const dollars = (value) => (value === null ? 'unknown' : `$${value.toFixed(2)}`);

/** @param {Item} item */
const tokens = (item) => item.promptTokens + item.completionTokens;

class TokenUsage extends Part {
  constructor() {
    super();
    this.name = '';
    this.report = new Fresh(
      this,
      (/** @type {AbortSignal} */ signal) =>
        get(`/api/v1/usage/tokens?by=key,user,model&since=30d&service=${encodeURIComponent(this.name)}`, signal),
      5_000,
    );
  }

  /** @param {string} name */
  set service(name) {
    this.name = name;
    this.report.value = undefined;
    if (this.isConnected) this.report.refresh();
  }

  render() {
    /** @type {{items: Item[], total: Item} | undefined} */
    const report = this.report.value;
    return html`<section class="panel"><header><h2>Tokens in the last 30 days</h2></header>${problemMark(this.report.problem)}
      ${report?.items.length ? this.table(report) : empty('No calls counted', 'Operators and the owner see all calls, and others their own.')}</section>`;
  }

  /** @param {{items: Item[], total: Item}} report */
  table({ items, total }) {
    const rows = [...items].sort((a, b) => tokens(b) - tokens(a)).slice(0, MAX_ROWS);
    return html`<div class="body"><dl class="facts">
        <div><dt>Prompt</dt><dd>${count(total.promptTokens)}</dd></div><div><dt>Completion</dt><dd>${count(total.completionTokens)}</dd></div>
        <div><dt>GPU-hours per million</dt><dd>${total.gpuHoursPerMillionTokens === null ? 'unknown' : trim(total.gpuHoursPerMillionTokens, 3)}</dd></div>
        <div><dt>Cost per million</dt><dd>${dollars(total.dollarsPerMillionTokens)}</dd></div></dl></div>
      <div class="table-wrap capped" tabindex="0"><table><thead><tr><th>User</th><th>Key</th><th>Model</th><th class="num">Requests</th><th class="num">Estimated</th>
        <th class="num">Prompt</th><th class="num">Completion</th><th class="num">Cost</th></tr></thead>
        <tbody>${rows.map(
          (one) => html`<tr><td>${one.user || '–'}</td><td class="mono">${one.key || '–'}</td><td>${one.model}</td>
          <td class="num">${count(one.requests)}</td><td class="num">${count(one.estimatedRequests)}</td><td class="num">${count(one.promptTokens)}</td>
          <td class="num">${count(one.completionTokens)}</td><td class="num">${dollars(one.costDollars)}</td></tr>`,
        )}</tbody></table></div>`;
  }
}
customElements.define('token-usage', TokenUsage);
