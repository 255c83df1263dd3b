// The tables and the bar of attempts on a job's page.
import { html } from '../core/part.js';
import { link } from '../core/router.js';
import { between, duration, now, trim } from '../core/format.js';
import { words } from '../core/states.js';
import { clockMark } from './marks.js';
import { table } from './table.js';

const MOST_ROWS = 200;
const time = (text) => (text ? Date.parse(text) : 0);

export const attemptsTable = (attempts) => table([
  ['#', (a) => a.number], ['Placed', (a) => clockMark(time(a.placedAt))],
  ['Ran', (a) => between(time(a.startedAt), time(a.endedAt)), 'num'],
  ['Nodes', (a) => `${a.nodes.slice(0, 6).join(' ')}${a.nodes.length > 6 ? ` +${a.nodes.length - 6}` : ''}`, 'mono clip'],
  ['Ended by', (a) => (a.endedAt ? words(a.cause) : 'running')], ['Message', (a) => a.message, 'muted'],
], attempts.toReversed());

const member = (number) => (number === undefined ? '' : html` <span class="faint" title="member number">m${number}</span>`);

export function replacementsPanel(attempts = []) {
  const rows = attempts.flatMap((a) => a.replacements?.items ?? []).reverse().slice(0, MOST_ROWS);
  if (!rows.length) return '';
  const sum = (name) => attempts.reduce((all, a) => all + (a.replacements?.[name] ?? 0), 0);
  return html`<section class="panel"><header><h2>Replacements</h2><span class="grow"></span>
    <span>${sum('count')} · ${trim(sum('lostGpuSeconds'))} GPU-s lost · waited ${duration(sum('waitedSeconds'))}</span></header>
    <div class="body flush">${table([
      ['Began', (r) => clockMark(time(r.requestedAt))], ['Rank', (r) => r.rank, 'num'],
      ['Nodes', (r) => `${r.node}${r.successorNode ? ` → ${r.successorNode}` : ''}`, 'mono'], ['State', (r) => r.state],
      ['Took', (r) => (r.lostGpuSeconds === null ? between(time(r.requestedAt)) : duration(r.seconds)), 'num'],
      ['Lost GPU-s', (r) => (r.lostGpuSeconds === null ? '–' : trim(r.lostGpuSeconds)), 'num'], ['Cause', (r) => r.message || words(r.cause)],
    ], rows)}</div></section>`;
}

// Replaced workers have a panel of their own.
export const presentWorkers = (workers = []) => workers.filter((w) => w.memberNumber === undefined || (w.member && w.state !== 'SPARE') || w.holding).sort((a, b) => a.rank - b.rank);

export function workersTable(all) {
  // Of a large gang, the rarest states come first: a failed rank is usually among them.
  const counts = new Map();
  const kind = (w) => `${w.state.toLowerCase()}${w.exitCode === null ? '' : ` with code ${w.exitCode}`}`;
  for (const w of all) counts.set(kind(w), (counts.get(kind(w)) ?? 0) + 1);
  const large = all.length > MOST_ROWS;
  const workers = large ? [...all].sort((a, b) => counts.get(kind(a)) - counts.get(kind(b))) : all;
  return html`${large ? html`<p class="pager">${[...counts].map(([name, n]) => `${n} ${name}`).join(', ')}</p>` : ''}${table([
    ['Rank', (w) => html`${w.role} ${w.rank}${member(w.memberNumber)}`, 'one-line'],
    ['Node', (w) => html`<a href=${link('nodes', '', { q: w.node })}>${w.node}</a>`, 'mono'],
    ['GPUs', (w) => `${w.gpus.join(',') || '–'}${w.milliEach && w.milliEach < 1000 ? ` (${w.milliEach / 1000})` : ''}`, 'mono'],
    ['State', (w) => words(w.state)], ['Ran', (w) => between(time(w.startedAt), time(w.exitedAt)), 'num'],
    ['Ended by', (w) => html`${words(w.cause)}${w.exitCode === null ? '' : ` code ${w.exitCode}`} <span class="muted">${w.message}</span>`],
  ], workers.slice(0, MOST_ROWS))}${workers.length > MOST_ROWS ? html`<p class="pager muted">${MOST_ROWS} of ${workers.length} shown; <code class="mono">stoker job ID -o json</code> has all.</p>` : ''}`;
}

// One bar from the submission until now or the end: waiting is thin, an attempt is thick.
export function timeline(job) {
  const from = time(job.status.submittedAt);
  const to = time(job.status.finishedAt) || now();
  const span = Math.max(1_000, to - from);
  const at = (t) => Math.max(0, Math.min(100, ((t - from) * 100) / span));
  return html`<div class="attempt-bar" role="img" aria-label="attempts over time">
    ${job.status.attempts.map((a) => {
      const start = at(time(a.placedAt));
      const end = at(time(a.endedAt) || to);
      const tone = !a.endedAt ? 'running' : a.cause === 'SUCCESS' ? 'good' : a.cause === 'CANCELLED' || a.cause === 'REQUEUED' ? 'idle' : 'danger';
      return html`<i data-tone=${tone} title=${`attempt ${a.number}: ${words(a.cause) || 'running'}`}
        .style=${`--from:${start}%;--w:${Math.max(.6, end - start)}%`}></i>`;
    })}</div><div class="row faint"><span>${clockMark(from)}</span><span class="grow"></span><span>${duration(span / 1000)}</span></div>`;
}
