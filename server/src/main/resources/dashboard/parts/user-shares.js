import { html } from '../core/part.js';
import { detail, listing } from './table.js';

/** @import { UserShare } from 'types/user-shares.js' */

/** @param {UserShare} share */
const part = (share) => `${Math.round(100 * share.useRatio)} %`;

/** @type {import('./table.js').Column<UserShare>[]} */
const COLUMNS = [
  ['User', (share) => share.user],
  ['Queue', (share) => html`${share.queue}${detail(share.realm === 'simulated' ? share.realm : '')}`],
  ['GPUs now', (share) => share.heldGpus.toFixed(1), 'num'],
  ['Recent average', (share) => share.recentGpus.toFixed(1), 'num'],
  ['Share of use', part, 'num'],
  ['Rank', (share) => `${share.rank} of ${share.users}`, 'num'],
];

/** @param {{value?: {items: UserShare[], metadata: {total: number}}, problem?: unknown}} page */
export const sharesPanel = (page) =>
  page.value?.items.length
    ? html`<section class="panel"><header><h2>Shares of users</h2><span class="grow"></span>
      <span class="muted">rank 1 goes first among jobs of one priority</span></header>${listing(page, COLUMNS, '')}</section>`
    : '';

/** @param {UserShare} [share] */
export const shareLine = (share) =>
  share && share.users > 1
    ? html`<p class="muted">${share.user} has ${part(share)} of the queue's use: rank ${share.rank} of ${share.users} users. Lighter users go first.</p>`
    : '';
