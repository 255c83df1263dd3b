import { get } from '../core/api.js';
import { Part, html, nothing } from '../core/part.js';
import { mayReadLog } from '../core/roles.js';

/** @import { LastError, Job } from 'types/last-error.js' */

const MAX_KEPT = 500;

/** @type {Map<string, LastError>} */
const kept = new Map();

// One request at a time, so that a silent node does not take all of the browser's connections.
let turn = Promise.resolve();

/** Shows the last error in a failed job's log, which is read once from its node. */
class LastErrorLine extends Part {
  #path = '';

  /** @type {LastError | undefined} */
  #error;

  /** @param {string} path the job's number, `#`, and what changes with each failure */
  set path(path) {
    if (path === this.#path) return;
    this.#path = path;
    this.#error = kept.get(path);
    if (!this.#error) turn = turn.then(() => this.read(path));
    this.requestUpdate();
  }

  /** @param {string} path */
  async read(path) {
    if (!this.isConnected || path !== this.#path) return;
    /** @type {LastError} */
    const error = await get(`/api/v1/jobs/${path.split('#')[0]}/last-error`).catch((problem) => ({
      line: null,
      lastLines: [],
      problem: problem.message,
    }));
    if (kept.size >= MAX_KEPT) kept.clear();
    if (!error.problem) kept.set(path, error);
    if (path === this.#path) this.#error = error;
    this.requestUpdate();
  }

  render() {
    const { line, lastLines = [], problem } = this.#error ?? {};
    if (line) return html`<code class="mono">${line}</code>`;
    if (lastLines.length)
      return html`<span class="muted">Last output: <span class="mono">${lastLines.at(-1)}</span></span>`;
    return problem ? html`<span class="muted">No log: ${problem}</span>` : nothing;
  }
}
customElements.define('last-error', LastErrorLine);

/** Whether a job or one of its tasks has failed, or it waits for a retry. @param {Job} job */
export const hasFailed = ({ status }) =>
  status.tasks
    ? status.tasks.failed > 0
    : status.state === 'FAILED' || (status.state === 'PENDING' && status.retries > 0);

/** @param {Job} job */
export function lastError(job) {
  const { metadata, spec, status } = job;
  return hasFailed(job) && spec.realm === 'real' && mayReadLog(spec)
    ? html`<last-error .path=${`${metadata.id}#${status.attempt} ${status.tasks && status.state}`}></last-error>`
    : nothing;
}
