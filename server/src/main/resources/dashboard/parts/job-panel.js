import { Part, html } from '../core/part.js';

/** @import { Job } from 'types/job-panel.js' */

/** A part of a job's page. The page sets `job` before it connects the part. */
export class JobPanel extends Part {
  /** @type {Job | undefined} */
  #job;

  get job() {
    return /** @type {Job} */ (this.#job);
  }

  set job(job) {
    this.#job = job;
    this.requestUpdate();
  }

  /** @param {string} rest */
  url(rest) {
    return `/api/v1/jobs/${this.job.metadata.id}/${rest}`;
  }
}

/**
 * A panel that is closed until somebody opens it. The browser remembers the choice for all jobs.
 * @param {string} title
 * @param {unknown} content
 */
export const fold = (
  title,
  content,
) => html`<details class="panel fold" .open=${localStorage.getItem(`stoker-open ${title}`) === 'true'}
  @toggle=${(/** @type {{target: HTMLDetailsElement}} */ event) => localStorage.setItem(`stoker-open ${title}`, String(event.target.open))}>
  <summary><h2>${title}</h2></summary>${content}</details>`;
