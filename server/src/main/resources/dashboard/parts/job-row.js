// One row of the table of jobs.
import { html } from '../core/part.js';
import { link } from '../core/router.js';
import { isLive, words } from '../core/states.js';
import { count, duration, localTimes } from '../core/format.js';
import { icon } from './icons.js';
import { requestText, valuesText } from './job-words.js';
import { lastError } from './last-error.js';
import { dateMark, jobMark, realmMark, whyMark } from './marks.js';
import { mayChange, mayRelease } from '../core/roles.js';
import { detail } from './table.js';

export const COLUMNS = [
  { label: 'ID', sort: 'metadata.id', num: true }, { label: 'Name', sort: 'metadata.name' },
  { label: 'User', sort: 'spec.user' }, { label: 'Queue', sort: 'spec.queue' }, { label: 'State', sort: 'status.state' },
  { label: 'Wait', sort: 'status.waitSeconds', num: true }, { label: 'Run', sort: 'status.runSeconds', num: true },
  { label: 'Request' }, { label: 'Prio', sort: 'spec.priority', num: true },
  { label: 'Nodes' }, { label: 'Submitted', sort: 'status.submittedAt' }, { label: '' },
];

export function jobRow(job, { picked, at, pick, act }) {
  const { metadata, spec, status } = job;
  const id = metadata.id;
  const reason = localTimes(status.reason?.message ?? status.message);
  return html`<tr class=${at ? 'cursor' : ''} aria-selected=${picked ? 'true' : 'false'} data-job=${id}>
    <td>${mayChange(spec) ? html`<input type="checkbox" .checked=${picked} @change=${pick} aria-label=${`select job ${id}`}>` : ''}</td>
    <td class="num mono"><a href=${link('job', id)}>${metadata.task?.name ?? id}</a></td>
    <td><a class="name" href=${link('job', id)}>${metadata.name}</a>${detail(valuesText(metadata.task))}</td>
    <td class="clip" title=${spec.user}>${spec.user}</td>
    <td class="clip muted">${spec.queue}</td>
    <td title=${`attempt ${status.attempt}, retries: ${status.retries}, requeues: ${status.requeues}`}>${jobMark(
      status.state, status.display)}${status.attempt > 1 ? html` <span class="faint">×${status.attempt}</span>` : ''}</td>
    <td class="num" title=${`queued ${status.queuedAt}`}>${duration(status.waitSeconds)}</td>
    <td class="num">${duration(status.startedAt && status.attempt ? status.runSeconds : null)}</td>
    <td title=${requestText(status.request)}>${requestText(status.request)}</td>
    <td class="num muted">${spec.priority}</td>
    <td class="clip" title=${status.nodes.join(' ')}>${realmMark(spec.realm)} ${where(status)}</td>
    <td class="muted">${dateMark(status.submittedAt)}</td>
    <td class="row-actions">${actions(job, act)}</td></tr>
    ${reason || status.tasks ? html`<tr class="reason"><td colspan="2"></td><td class="muted" colspan=${COLUMNS.length - 1}>${
      status.tasks ? html`<div>${taskCounts(job)}</div>` : ''}${whyMark(status.reason)} ${reason}${lastError(job)}</td></tr>` : ''}`;
}

// An array's tasks by state, as a link to the list of them.
export function taskCounts({ metadata, status: { tasks } }) {
  const failed = tasks.failed + tasks.timedOut + tasks.deadlineMissed + tasks.rejected;
  const parts = [[tasks.succeeded, 'done'], [tasks.running, 'running'], [tasks.pending, 'pending'], [tasks.stopped, 'stopped'], [failed, 'failed'], [tasks.cancelled, 'cancelled']];
  return html`<a class="quiet-link" data-tasks href=${link('jobs', '', { array: metadata.id })}>${count(tasks.count)} tasks</a>
    <span class="muted">${parts.filter(([n]) => n).map(([n, word]) => `${count(n)} ${word}`).join(', ')}</span>`;
}

function where(status) {
  if (status.reason) return '';
  const more = status.nodeCount - Math.min(3, status.nodes.length);
  return html`<span class="mono muted">${status.nodes.slice(0, 3).join(' ')}${more > 0 ? ` +${more}` : ''}</span>${
    !isLive(status.state) && status.cause && status.cause !== 'SUCCESS' ? html` <span class="faint">${words(status.cause)}</span>` : ''}`;
}

function actions(job, act) {
  const { spec, status } = job;
  if (!isLive(status.state) || !mayChange(spec)) return '';
  const button = (verb, label, danger) => html`<button class=${danger ? 'plain small danger' : 'plain small'}
    @click=${() => act(verb)} title=${label} aria-label=${label}>${icon(verb)}</button>`;
  return html`${status.state === 'PENDING'
    ? status.heldBy ? (mayRelease(job) ? button('release', 'Release') : '') : button('hold', 'Hold')
    : button('requeue', 'Requeue')}${button('cancel', 'Cancel', true)}`;
}
