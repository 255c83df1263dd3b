import { call, post, query } from '../core/api.js';
import { follow } from '../core/download.js';
import { bytes, count } from '../core/format.js';
import { Part, html, nothing, polled } from '../core/part.js';
import { mayAdminister, mayOperate, myName } from '../core/roles.js';
import { link, filters, go } from '../core/router.js';
import { attempt, confirm } from '../core/says.js';
import { send } from '../parts/fields.js';
import { dateMark, empty, problemMark, subHead } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing, table } from '../parts/table.js';

/** @import { Version, Result } from 'types/results.js' */

/** @param {{name: string, owner: string}} result @param {string} [below] @param {number} [version] */
const address = ({ name, owner }, below = '', version = undefined) =>
  `/api/v1/results/${encodeURIComponent(name)}${below}${query({ owner, version })}`;

/** @param {Result} result */
const owns = ({ owner }) => owner === myName() || mayAdminister();

/** @param {Version} version */
const stateOf = ({ state, problem }) => html`${state}${problem ? detail(problem) : nothing}`;

/** @param {Version} version */
const provenance = ({ job, task, jobName, checkpoint, step, commit, dirty, namedInputs }) =>
  html`<a class="job-chip" href=${link('job', String(job))}>${task ?? job}</a> ${jobName}${detail(
    [
      checkpoint && 'checkpoint',
      step && `step ${step}`,
      commit?.slice(0, 12),
      dirty && 'with uncommitted changes',
      ...namedInputs,
    ]
      .filter(Boolean)
      .join(', '),
  )}`;

class ResultsScreen extends Part {
  results = new ResourceList(this, 'results');
  name = '';
  opened = polled(this, () => this.name && address({ name: this.name, owner: filters().owner }), 5_000);

  /** @param {Result} result @param {number} [version] */
  async deleteFiles(result, version) {
    const name = version ? `${result.name}:${version}` : result.name;
    const text = `All copies of ${version ? 'this version' : 'all its versions'} are deleted for good.`;
    if (!(await confirm({ title: `Delete ${name}?`, text, yes: 'Delete' }))) return;
    if (!(await attempt(`${name} deleted`, () => call('DELETE', address(result, '', version))))) return;
    if (!this.name) this.results.refresh();
    else if (result.versionCount > 1) this.opened.refresh();
    else go('results');
  }

  /** @param {Result} result @param {number} [version] */
  deleteButton(result, version) {
    return owns(result) || mayOperate()
      ? html` <button class="small danger" @click=${() => this.deleteFiles(result, version)}>Delete</button>`
      : nothing;
  }

  /** @param {Result} result @param {'share' | 'unshare'} verb @param {string[]} readers */
  async share(result, verb, readers) {
    await post(address(result, `/${verb}`), { with: readers });
    await this.opened.refresh();
  }

  /** @param {Result} result */
  sharing(result) {
    /** @param {SubmitEvent} event */
    const submit = async (event) => {
      const form = /** @type {HTMLFormElement} */ (event.target);
      const fields = { unknown_queue: 'with', update_refused: 'with' };
      if (await send(event, (values) => this.share(result, 'share', values.with.match(/[^\s,]+/g) ?? []), fields))
        form.reset();
    };
    return html`<form class="pager" @submit=${submit}>
      <label><input name="with" required placeholder="bob, queue:nlp" aria-label="Users and queues"></label><button class="small">Share</button>
      ${result.sharedWith.map((one) => html`<button type="button" class="small" @click=${() => attempt('', () => this.share(result, 'unshare', [one]))}>Unshare ${one}</button>`)}</form>`;
  }

  /** @param {Result} result */
  versions(result) {
    /** @type {import('../parts/table.js').Column<Version>[]} */
    const columns = [
      ['Version', ({ version }) => String(version)],
      ['State', stateOf],
      ['Files', ({ files }) => count(files), 'num'],
      ['Size', (one) => bytes(one.bytes), 'num'],
      ['Saved', ({ savedAt }) => dateMark(savedAt)],
      ['Copies', ({ copies }) => copies.join(', ') || '–'],
      ['From', provenance, 'wide'],
      [
        '',
        ({ version, state }) => [
          state === 'ready'
            ? html`<a class="quiet-link" download @click=${follow} href=${address(result, '/download', version)}>Download as ZIP</a>`
            : nothing,
          this.deleteButton(result, version),
        ],
        'row-actions',
      ],
    ];
    return html`<section class="panel">${table(columns, result.versions)}${owns(result) ? this.sharing(result) : nothing}</section>`;
  }

  render() {
    const { value, problem } = this.opened;
    if (this.name)
      return html`${subHead('results', 'Results', `${value ? `${value.owner}/` : ''}${this.name}`)}${problemMark(problem)}${value && this.versions(value)}`;
    /** @type {import('../parts/table.js').Column<Result>[]} */
    const columns = [
      [
        'Result',
        (one) => html`<a class="name" href=${link('results', one.name, { owner: one.owner })}>${one.name}</a>`,
      ],
      ['Owner', ({ owner }) => owner],
      ['Versions', ({ versionCount }) => String(versionCount), 'num'],
      ['State', ({ versions }) => stateOf(versions[0])],
      ['Size', ({ versions }) => bytes(versions[0].bytes), 'num'],
      ['Saved', ({ versions }) => dateMark(versions[0].savedAt)],
      ['Shared with', ({ sharedWith }) => sharedWith.join(', ') || '–'],
      ['', (one) => this.deleteButton(one), 'row-actions'],
    ];
    const none = empty('No named results', html`Name one with <code>stoker result save JOB NAME</code>.`);
    return html`<div class="screen-head"><h1>Results</h1><span class="grow"></span>${this.results.searchField()}</div>
      <section class="panel">${listing(this.results, columns, none)}</section>`;
  }
}
customElements.define('results-screen', ResultsScreen);
