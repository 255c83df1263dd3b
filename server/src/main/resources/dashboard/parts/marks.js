// Small marks used inside other components: states, realms, times. Functions, not elements, because
// a table holds hundreds of them.
import { html, svg, nothing } from '../core/part.js';
import { jobState, nodeState } from '../core/states.js';
import { ago, dateTime, fullTime, moment } from '../core/format.js';
import { simulates } from '../core/fleet.js';

export const stateMark = (word, tone, shape) => html`<span class="state" data-tone=${tone} data-shape=${shape}><i></i>${word}</span>`;
const dot = ({ word, tone, shape }) => stateMark(word, tone, shape);

export const fact = (name, value) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`;

export const jobMark = (state, display = '') =>
  dot(['preempted', 'moving'].includes(display) ? { ...jobState(state), word: display } : jobState(state));
export const nodeMark = (node) => dot(nodeState(node.status.display));

// Why a node is not up was said when its state changed.
export const silenceText = ({ stateSince, stateReason }) => `${ago(Date.parse(stateSince))}: ${stateReason || 'no heartbeat'}`;

const isSimulated = (realm) => String(realm).toLowerCase() === 'simulated';

// Everything that is not real says so.
export function realmMark(realm, virtual = false) {
  if (isSimulated(realm)) return html`<span class="badge simulated" title="exists only in the simulator">simulated</span>`;
  if (virtual) return html`<span class="badge virtual" title="a slot without hardware behind it">virtual</span>`;
  return simulates() ? html`<span class="badge real" title="real machines, real processes">real</span>` : nothing;
}

/** @param {string} [owner] the queue that owns a node */
export const ownerMark = (owner) => (owner
  ? html`<span class="badge owner" title="Jobs of other queues are stopped here when the owner needs the node">owned by ${owner}</span>` : nothing);

export const whyMark = (reason) => reason
  ? html`<span class="badge why" title=${reason.message ?? ''}>${reason.code}</span>`
  : nothing;

export const agoMark = (millis) => html`<time title=${fullTime(millis)}>${ago(millis)}</time>`;
export const clockMark = (millis) => html`<time title=${`${fullTime(millis)} · ${ago(millis)}`}>${moment(millis)}</time>`;
/** @param {?string} time */
export const dateMark = (time) => html`<time class="date" title=${time ?? ''}>${dateTime(Date.parse(time))}</time>`;

export const bar = (ratio, tone, label) => html`<div class="bar" data-tone=${tone ?? nothing}
  role="img" aria-label=${label ?? `${Math.round((ratio ?? 0) * 100)}%`}><i .style=${`--w:${Math.max(0, Math.min(100, (ratio ?? 0) * 100))}%`}></i></div>`;

// The heading of one object, with the way back to its list.
export const subHead = (screen, list, title) => html`<div class="screen-head"><a class="muted" href=${`#/${screen}`}>${list}</a><span class="faint">/</span><h1>${title}</h1></div>`;

export const empty = (title, how) => html`<div class="empty"><b>${title}</b><span>${how}</span></div>`;

// With `inFile`, each error names its line.
export const problemMark = (problem, inFile = false) => problem
  ? html`<div class="problem" role="alert"><b>${problem.title ?? 'Something went wrong'}</b><br>${inFile && problem.errors?.length
    ? problem.errors.map((e) => html`line ${e.line}, ${e.pointer}: ${e.message}<br>`) : problem.message}</div>`
  : nothing;

export const warningMark = (text) => (text ? html`<p class="warning" role="status">${text}</p>` : nothing);

// One small curve without axes: the last values of a number.
export function spark(values, label) {
  if (values.length < 2) return html`<svg class="spark" viewBox="0 0 100 24" aria-hidden="true"></svg>`;
  const top = Math.max(...values);
  const low = Math.min(...values);
  const span = top - low || 1;
  const points = values.map((v, i) =>
    `${((i * 100) / (values.length - 1)).toFixed(1)},${(22 - ((v - low) * 20) / span).toFixed(1)}`).join(' ');
  return html`<svg class="spark" viewBox="0 0 100 24" preserveAspectRatio="none" role="img" aria-label=${label}>
    ${svg`<polyline points=${points} fill="none" stroke="currentColor" stroke-width="1.5" vector-effect="non-scaling-stroke"/>`}</svg>`;
}
