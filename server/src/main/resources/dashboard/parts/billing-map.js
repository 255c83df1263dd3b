// The billing heat map: a row for each group, a column for each hour, day or month.
import { html, nothing } from 'lit';
import { dollars, trim } from '../core/format.js';

/** @import { Usage, Column } from 'types/billing-map.js' */

const LABELS = 6;

/**
 * @param {string[]} rows
 * @param {Column[]} columns
 * @param {Map<string, Usage>} cells by `${column.key} ${row}`
 */
export function billingMap(rows, columns, cells) {
  const top = [...cells.values()].reduce((max, usage) => Math.max(max, usage.knownCostDollars), 0);
  const every = Math.ceil(columns.length / LABELS);
  /** @type {(row: string, column: Column) => unknown} */
  const cell = (row, column) => {
    const usage = cells.get(`${column.key} ${row}`);
    const amount = usage
      ? `${usage.costDollars === null ? 'cost unknown' : dollars(usage.costDollars)}, ${trim(usage.gpuHours, 2)} GPU-h`
      : 'no usage';
    const text = `${row}, ${column.label}: ${column.gap && !usage ? 'not recorded' : amount}`;
    const kind = usage?.costDollars === null ? 'unpriced' : usage ? 'cost' : column.gap ? 'gap' : 'none';
    return html`<i role="img" tabindex=${usage ? 0 : nothing} data-kind=${kind} title=${text} aria-label=${text}
      .style=${`--share:${usage && top ? 15 + (85 * usage.knownCostDollars) / top : 15}%`}></i>`;
  };
  return html`<div class="billing" .style=${`--columns:${columns.length}`}>
      ${rows.map((row) => html`<span class="clip-text" title=${row}>${row}</span>${columns.map((column) => cell(row, column))}`)}
      <span></span>${columns.map((column, i) => html`<small class="faint">${(columns.length - 1 - i) % every === 0 ? column.label : ''}</small>`)}</div>
    <p class="billing-key muted">$0 <i data-kind="scale"></i> ${dollars(top)} <span><i data-kind="unpriced"></i>no price</span><span><i data-kind="gap"></i>not recorded</span></p>`;
}
