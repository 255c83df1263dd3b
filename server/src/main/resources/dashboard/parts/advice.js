// When a job will start, which jobs are in its way, and what would let it start sooner.
import { html, nothing } from 'lit';
import { moment, duration, now } from '../core/format.js';
import { link } from '../core/router.js';

/** @import { Start, Blocker, Remedy, Advice } from 'types/advice.js' */

/** @param {string | null} time */
const fromNow = (time) => (time ? `in ${duration((Date.parse(time) - now()) / 1000)}` : 'not foreseen');

/** @param {Start} start */
const expectedStart = ({ p10, p50, p90, basis, ageSeconds }) => html`<h3>Expected start</h3>
  <p data-estimate><b>${fromNow(p50)}</b>${
    p50
      ? html`, at ${moment(Math.max(now(), Date.parse(p50)))}
    <span class="muted">(early: ${fromNow(p10)}; late: ${fromNow(p90)})</span>`
      : nothing
  }</p>
  <details class="faint"><summary>Forecast made ${duration(ageSeconds)} ago</summary>${basis}</details>`;

/** @param {Blocker[]} blockers */
const blockerTable = (
  blockers,
) => html`<h3>Blocked by</h3><div class="table-wrap capped" tabindex="0"><table data-blockers>
  <thead><tr><th>Job</th><th>User</th><th class="num">GPUs</th><th>Expected to end</th></tr></thead>
  <tbody>${blockers.map(
    (
      one,
    ) => html`<tr><td><a class="quiet-link mono" href=${link('job', String(one.job))}>${one.task ?? one.job}</a></td>
    <td class="clip">${one.owner}</td><td class="num">${one.gpus}</td><td>${fromNow(one.expectedRelease)}${one.atLimit ? ' at the latest' : ''}</td></tr>`,
  )}</tbody></table></div>`;

/** @param {Remedy[]} remedies */
const remedyTable = (
  remedies,
) => html`<h3>What would help</h3><div class="table-wrap" tabindex="0"><table data-remedies>
  <thead><tr><th>Change</th><th>Starts</th><th>Who can</th></tr></thead>
  <tbody>${remedies.map((one) => html`<tr><td>${one.change}</td><td>${one.startsIn}</td><td>${one.who}</td></tr>`)}</tbody></table></div>`;

/**
 * @param {Advice} given a `Why` or an `Estimate` of the API
 * @param {boolean} submitted whether the job exists
 */
export const advice = ({ estimate, blockers, whatWouldHelp }, submitted = false) => html`<div class="advice">
  ${estimate ? expectedStart(estimate) : nothing}
  ${blockers?.length ? blockerTable(blockers) : nothing}
  ${whatWouldHelp?.length ? remedyTable(whatWouldHelp) : nothing}
  ${
    submitted && whatWouldHelp?.some((one) => one.who === 'submitter')
      ? html`<p class="muted">Its user can change the time limit, priority and queue on this page. For other changes, such as fewer GPUs, submit a changed copy and cancel this job.</p>`
      : nothing
  }</div>`;
