// A row of buttons of which one is chosen; the choice is a filter in the address.
import { html } from 'lit';
import { RANGES, rangeMinutes } from '../core/history.js';
import { refine } from '../core/router.js';
import { simulates } from '../core/fleet.js';

/**
 * @param {string} label
 * @param {string} filter
 * @param {(string | number)[][]} choices value and text
 * @param {string | number} chosen
 */
export const segments = (label, filter, choices, chosen) =>
  html`<div class="segments" role="group" aria-label=${label}>${choices.map(
    ([value, text]) => html`<button
  type="button" aria-pressed=${value === chosen ? 'true' : 'false'} @click=${() => refine({ [filter]: value })}>${text}</button>`,
  )}</div>`;

export const timeRange = () => segments('Time range', 'range', RANGES, rangeMinutes());

/**
 * @param {string} label
 * @param {string} filter
 * @param {string[][]} choices value and text
 */
export const dropdown = (label, filter, choices, chosen = '') => html`<select aria-label=${label}
  @change=${(/** @type {{target: HTMLSelectElement}} */ event) => refine({ [filter]: event.target.value })}>
  ${choices.map(([value, text]) => html`<option value=${value} .selected=${value === chosen}>${text}</option>`)}</select>`;

export const realmFilter = (chosen = '') =>
  simulates() || chosen
    ? dropdown(
        'Realm',
        'realm',
        [
          ['', 'All nodes'],
          ['real', 'Real'],
          ['simulated', 'Simulated'],
        ],
        chosen,
      )
    : '';
