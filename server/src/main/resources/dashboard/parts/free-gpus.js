import { count, plural } from '../core/format.js';
import { Part, html, nothing, polled } from '../core/part.js';
import { seesAll } from '../core/roles.js';
import { link } from '../core/router.js';
import { problemMark, realmMark } from './marks.js';

/** @import { OnNode, GpuType, Holder } from 'types/free-gpus.js' */

/** @param {OnNode} node */
const nodeChip = ({ name, free, owner }) =>
  html`<a class="job-chip" href=${link('nodes', '', { q: name, open: name })}>${name}: ${free}${owner ? `, owned by ${owner}` : ''}</a>`;

/** @param {GpuType} one */
function typeRow({ type, realm, total, free, allocated, reserved, freeOnOwnedNodes, mostOnOneNode, nodeCount, nodes }) {
  /** @type {[number, string, string][]} */
  const parts = [
    [allocated, 'in use', 'running'],
    [reserved, 'reserved', 'changing'],
    [total - free - allocated - reserved, 'unavailable', 'faulted'],
  ];
  const taken = parts.filter(([number]) => number);
  const words = [`${count(total)} in all`, ...taken.map(([number, word]) => `${count(number)} ${word}`)];
  if (freeOnOwnedNodes) words.push(`${count(freeOnOwnedNodes)} of the free on owned nodes`);
  return html`<li data-type=${type}>
    <p><span class="name">${type}</span> <b>${free ? count(free) : 'none'} free</b>${nodeCount > 1 ? `, at most ${mostOnOneNode} on one node` : ''}
      ${realm === 'simulated' ? realmMark(realm) : nothing}</p>
    <div><div class="split" aria-hidden="true">${[...taken, /** @type {const} */ ([free, 'free', 'good'])].map(
      ([number, , tone]) => html`<i data-tone=${tone} .style=${`--w:${(number * 100) / total}%`}></i>`,
    )}</div><small class="muted">${words.join(', ')}</small></div>
    <p class="row">${nodes.map(nodeChip)}${nodeCount > nodes.length ? html`<span class="faint">and ${plural(nodeCount - nodes.length, 'more node')}</span>` : nothing}</p></li>`;
}

/** The free GPUs of each type, and the users who hold the others. The server does the counting. */
class FreeGpus extends Part {
  types = polled(this, '/api/v1/free-gpus?maxNodes=3', 3_000);
  holders = polled(this, '/api/v1/gpu-holders?limit=8', 5_000);

  render() {
    /** @type {GpuType[] | undefined} */
    const types = this.types.value?.items;
    /** @type {Holder[]} */
    const holders = this.holders.value?.items ?? [];
    const others = (this.holders.value?.metadata.total ?? 0) - holders.length;
    return html`<section class="panel"><header><h2>Free GPUs</h2></header><div class="body">${problemMark(this.types.problem)}
      ${types?.length ? html`<ul>${types.map(typeRow)}</ul>` : html`<p class="muted">${types ? 'No node has a GPU.' : 'Loading…'}</p>`}
      ${
        holders.length
          ? html`<p class="row note" data-holders><span class="muted">${seesAll() ? 'Held by' : 'In your queues, held by'}</span>${holders.map(
              ({ user, gpuMilli }) =>
                html`<a class="job-chip" href=${link('jobs', '', { user, state: 'active' })}>${user}: ${count(gpuMilli / 1000)}</a>`,
            )}${others ? html`<span class="faint">and ${plural(others, 'more user')}</span>` : nothing}</p>`
          : nothing
      }</div></section>`;
  }
}
customElements.define('free-gpus', FreeGpus);
