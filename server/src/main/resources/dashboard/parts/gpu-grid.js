// The GPUs of a small fleet, node by node: each is free, or says whose job has it and for how long.
import { html, nothing } from 'lit';
import { link } from '../core/router.js';
import { gpuState } from '../core/states.js';
import { timeLeft } from './job-words.js';
import { ownerMark, realmMark } from './marks.js';

/** @import { Holder, Gpu } from 'types/gpu-grid.js' */

/** @param {Holder} job */
function holder({ id, name, task, user, lastStepAt, limitAt }) {
  const left = timeLeft(lastStepAt, Date.parse(limitAt ?? ''));
  return html`<a href=${link('job', String(id))} title=${`${user}: ${name}${left && `, ${left} left`}`}><b>${user}</b><span>${task ?? id} ${name}</span>
    <span>${left ? `${left} left` : 'no known end'}</span></a>`;
}

/** @param {Gpu} gpu @param {string} only */
function cell({ index, state, heldMilli, jobs, reservation }, only) {
  const reserved = state === 'idle' && reservation;
  const { word, glyph, tone } = gpuState(state);
  const plain = { idle: 'free', allocated: 'in use' }[state] ?? `${glyph} ${word}`;
  return html`<li data-state=${reserved ? 'reserved' : state} data-tone=${reserved ? 'changing' : state === 'idle' ? 'good' : tone}
    ?hidden=${only && only !== state} title=${`GPU ${index}`}>
    ${state === 'allocated' && jobs.length ? nothing : html`<b>${reserved ? 'reserved' : plain}</b>`}${reserved ? html`<span>${reservation}</span>` : nothing}
    ${jobs.map(holder)}${heldMilli > 0 && heldMilli < 1000 ? html`<span>${(1000 - heldMilli) / 10}% free</span>` : nothing}</li>`;
}

/** @param {Gpu[]} gpus in the order of their nodes @param {string} only a state, or empty for all */
export function gpuGrid(gpus, only) {
  /** @type {Map<string, Gpu[]>} */
  const nodes = new Map();
  for (const gpu of gpus) nodes.set(gpu.node, [...(nodes.get(gpu.node) ?? []), gpu]);
  return html`<div class="gpu-grid">${[...nodes]
    .filter(([, own]) => !only || own.some((gpu) => gpu.state === only))
    .map(
      ([name, own]) => html`<div data-node=${name}><p>
      <a class="name mono" href=${link('nodes', '', { q: name, open: name })}>${name}</a>
      <span class="muted">${[...new Set(own.map((gpu) => gpu.type))].filter((type) => type !== 'virtual').join(', ')}</span>
      ${realmMark(own[0].realm, own[0].virtual)}${ownerMark(own[0].owner)}</p>
      <ul>${own.map((gpu) => cell(gpu, only))}</ul></div>`,
    )}</div>`;
}
