import { html, nothing } from 'lit';
import { count } from '../core/format.js';
import { problemMark } from './marks.js';

/**
 * A heading, the content of a cell, its class, and how a click on the heading sorts.
 * @template T
 * @typedef {[string, (row: T) => unknown, string?, {sort: () => void, order?: string}?]} Column
 */

/** @template T @param {Column<T>} column */
const heading = ([label, , style, sorting]) =>
  html`<th class=${style === 'num' ? style : nothing} aria-sort=${sorting?.order ?? nothing}>${
    sorting
      ? html`<button @click=${sorting.sort}>${label}${sorting.order ? (sorting.order === 'ascending' ? ' ↑' : ' ↓') : ''}</button>`
      : label
  }</th>`;

/**
 * Drops the columns in which no row has more than a word for "not set".
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 */
export const filledColumns = (columns, rows) =>
  columns.filter(([, cell]) =>
    rows.some((row) => !['', '–', 'any', 'all'].includes(/** @type {string} */ (cell(row)))),
  );

/**
 * A table whose rows become cards on a phone, unless its headings sort it.
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 */
export const table = (
  columns,
  rows,
) => html`<div class="table-wrap" tabindex="0"><table class=${columns[0][3] ? 'sortable' : 'list'}>
  <thead><tr>${columns.map(heading)}</tr></thead>
  <tbody>${rows.map(
    (row) =>
      html`<tr>${columns.map(
        ([label, cell, style]) => html`<td class=${style ?? nothing}
    data-label=${label || nothing}>${cell(row)}</td>`,
      )}</tr>`,
  )}</tbody></table></div>`;

/**
 * One page of a list of the API, in each state of loading.
 * @template T
 * @param {{value?: {items: T[], metadata: {total: number}}, problem?: unknown}} page
 * @param {Column<T>[]} columns
 * @param {unknown} none shown for an empty list
 */
export function listing({ value, problem }, columns, none) {
  if (!value) return problem ? problemMark(problem) : html`<div class="empty">Loading…</div>`;
  const { items, metadata } = value;
  return html`${problemMark(problem)}${items.length ? table(columns, items) : none}${
    metadata.total > items.length
      ? html`<p class="pager muted">The first ${count(items.length)} of ${count(metadata.total)}</p>`
      : nothing
  }`;
}

/** @param {unknown} text a second line of a cell */
export const detail = (text) => (text ? html`<small class="muted">${text}</small>` : nothing);
