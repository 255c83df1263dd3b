import { call, post, query } from '../core/api.js';
import { follow } from '../core/download.js';
import { bytes } from '../core/format.js';
import { Part, html, nothing, Watch, polled } from '../core/part.js';
import { mayAdminister, mayOperate, myName } from '../core/roles.js';
import { link, filters, refine, router } from '../core/router.js';
import { attempt, confirm } from '../core/says.js';
import { dateMark, empty, problemMark } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing, table } from '../parts/table.js';

/** @import { Version, Result } from 'types/results.js' */

/** @param {Result} result @param {string} [below] @param {number} [version] */
const address = ({ name, owner }, below = '', version = undefined) =>
  `/api/v1/results/${encodeURIComponent(name)}${below}${query({ owner, version })}`;

/** @param {Result} result */
const owns = ({ owner }) => owner === myName() || mayAdminister();

/** @param {Version} version */
const stateOf = ({ state, problem }) => html`${state}${problem ? detail(problem) : nothing}`;

/** @param {Version} version */
const provenance = ({ job, jobName, checkpoint, commit, namedInputs }) =>
  html`<a class="job-chip" href=${link('job', String(job))}>${job}</a> ${jobName}${detail(
    [checkpoint && 'checkpoint', commit?.slice(0, 12), ...namedInputs].filter(Boolean).join(', '),
  )}`;

class ResultsScreen extends Part {
  results = new ResourceList(this, 'results');
  route = new Watch(this, router, 'route');
  opened = polled(this, () => filters().name && address(filters()), 5_000);

  /** @param {Result | undefined} result */
  open(result) {
    refine({ name: result?.name, owner: result?.owner });
    this.results.refresh();
    this.opened.refresh();
  }

  /** @param {Result} result @param {number} [version] */
  async deleteFiles(result, version) {
    const name = version ? `${result.name}:${version}` : result.name;
    const text = `All copies of ${version ? 'this version' : 'all its versions'} are deleted for good.`;
    if (!(await confirm({ title: `Delete ${name}?`, text, yes: 'Delete' }))) return;
    if (await attempt(`${name} deleted`, () => call('DELETE', address(result, '', version))))
      this.open(version && result.versionCount > 1 ? result : undefined);
  }

  /** @param {Result} result @param {number} [version] */
  deleteButton(result, version) {
    return owns(result) || mayOperate()
      ? html` <button class="small danger" @click=${() => this.deleteFiles(result, version)}>Delete</button>`
      : nothing;
  }

  /** @param {Result} result @param {'share' | 'unshare'} verb @param {string[]} readers */
  async share(result, verb, readers) {
    if (await attempt(`${result.name} ${verb}d`, () => post(address(result, `/${verb}`), { with: readers })))
      this.open(result);
  }

  /** @param {Result} result */
  sharing(result) {
    /** @param {SubmitEvent} event */
    const submit = (event) => {
      event.preventDefault();
      const readers = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('with'));
      this.share(result, 'share', readers.split(/[\s,]+/).filter(Boolean));
    };
    return html`<form class="body row" @submit=${submit}>
      <input name="with" required placeholder="bob, queue:nlp" aria-label="Users and queues"><button class="small">Share</button>
      ${result.sharedWith.map((one) => html`<button type="button" class="small" @click=${() => this.share(result, 'unshare', [one])}>Unshare ${one}</button>`)}</form>`;
  }

  /** @param {Result} result */
  versions(result) {
    /** @type {import('../parts/table.js').Column<Version>[]} */
    const columns = [
      ['Version', ({ version }) => String(version), 'num'],
      ['State', stateOf],
      ['Size', (one) => bytes(one.bytes), 'num'],
      ['Saved', ({ savedAt }) => dateMark(savedAt)],
      ['Copies', ({ copies }) => copies.join(', ') || '–'],
      ['From', provenance],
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
    return html`<section class="panel note"><header><h2>${result.owner}/${result.name}</h2></header>
      ${owns(result) ? this.sharing(result) : nothing}${table(columns, result.versions)}</section>`;
  }

  render() {
    /** @type {import('../parts/table.js').Column<Result>[]} */
    const columns = [
      ['Result', (one) => html`<button class="plain small name" @click=${() => this.open(one)}>${one.name}</button>`],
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
      <section class="panel">${listing(this.results, columns, none)}</section>
      ${this.opened.value ? this.versions(this.opened.value) : problemMark(this.opened.problem)}`;
  }
}
customElements.define('results-screen', ResultsScreen);
