import { get, query } from '../core/api.js';
import { follow } from '../core/download.js';
import { bytes, count } from '../core/format.js';
import { Fresh, html, nothing } from '../core/part.js';
import { JobPanel } from './job-panel.js';
import { dateMark, problemMark } from './marks.js';
import { table } from './table.js';

/** @import { Entry } from 'types/job-outputs.js' */

/** Browses and downloads a job's outputs, one node at a time. */
class JobOutputs extends JobPanel {
  /** @type {string[]} */
  path = [];
  rank = '';
  folder = new Fresh(this, (/** @type {AbortSignal} */ signal) => get(this.address('list', this.path), signal), 5_000);

  /** @param {string} verb @param {string[]} path */
  address(verb, path) {
    return this.url(`outputs/${verb}${query({ path: path.join('/'), rank: this.rank })}`);
  }

  /** @param {string[]} path */
  open(path, rank = this.rank) {
    Object.assign(this, { path, rank });
    this.folder.value = undefined;
    this.folder.refresh();
    this.requestUpdate();
  }

  render() {
    // The server's default comes first: the newest worker of rank 0.
    const workers = [...this.job.status.workers]
      .reverse()
      .sort((a, b) => a.rank - b.rank || Number(b.member) - Number(a.member));
    const ranks = new Map(
      workers.map(({ node, rank, memberNumber }) => [
        node,
        memberNumber === undefined ? `${rank}` : `m${memberNumber}`,
      ]),
    );
    const { value, problem } = this.folder;
    return html`<section class="panel"><header><h2>Outputs</h2><span class="grow mono clip-text">${this.path.join('/')}</span>
        ${this.path.length ? html`<button class="small" @click=${() => this.open(this.path.slice(0, -1))}>Up</button>` : nothing}
        ${
          ranks.size > 1
            ? html`<select aria-label="Node" @change=${(/** @type {{target: HTMLSelectElement}} */ event) => this.open([], event.target.value)}>
          ${[...ranks].map(([node, rank]) => html`<option value=${rank}>${node}</option>`)}</select>`
            : nothing
        }
        ${value?.items.length && !value.more ? html`<a class="quiet-link" download @click=${follow} href=${this.address('download', this.path)}>Download as ZIP</a>` : nothing}</header>
      <div class="body capped" tabindex="0">${problem ? problemMark(problem) : this.files(value?.items, value?.deleted)}</div>
      ${value?.deleted ? html`<p class="pager hint">Files are missing: ${value.deleted}.</p>` : nothing}
      ${value?.more ? html`<p class="pager hint muted">The first ${count(value.items.length)}. <code>stoker cp</code> copies all.</p>` : nothing}</section>`;
  }

  /** @param {Entry[]} [entries] @param {string} [deleted] */
  files(entries, deleted) {
    if (!entries) return html`<p class="muted">Loading…</p>`;
    if (!entries.length && deleted) return nothing;
    if (!entries.length)
      return html`<p class="hint muted">No files. What a job writes to <code>$STOKER_OUTPUT_DIR</code> or into its own directory appears here; files in a shared <code>workdir</code> do not.</p>`;
    return table(
      [
        ['Name', (one) => this.name(one)],
        ['Size', (one) => (one.type === 'file' ? bytes(one.bytes) : '–'), 'num'],
        ['Modified', (one) => dateMark(one.modifiedAt), 'num'],
      ],
      entries,
    );
  }

  /** @param {Entry} entry */
  name({ name, type }) {
    const path = [...this.path, name];
    if (type === 'folder')
      return html`<button class="plain small name mono" @click=${() => this.open(path)}>${name}/</button>`;
    return type === 'file'
      ? html`<a class="quiet-link mono" download @click=${follow} href=${this.address('download', path)}>${name}</a>`
      : html`<span class="mono muted" title="a link, pipe, socket or device">${name}</span>`;
  }
}
customElements.define('job-outputs', JobOutputs);
