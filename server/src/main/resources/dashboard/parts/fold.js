import { html } from 'lit';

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
