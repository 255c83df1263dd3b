import { post, query, stream } from '../core/api.js';
import { html, nothing } from '../core/part.js';
import { JobPanel } from './job-panel.js';
import { problemMark } from './marks.js';

const MAX_CHARACTERS = 200_000;
const ESCAPE = String.fromCharCode(27);
const CONTROLS = new RegExp(`${ESCAPE}\\[[0-?]*[ -/]*[@-~]|[^\\P{Cc}\\n\\t]`, 'gu');

/** A shell in a worker, line by line. Programs that draw a whole screen need `stoker exec`. */
class JobConsole extends JobPanel {
  /** @type {AbortController | undefined} */
  #abort;
  /** @type {unknown} */
  #problem;
  #inputUrl = '';
  #text = '';
  /** Requests could overtake each other. */
  #typed = Promise.resolve();

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#abort?.abort();
  }

  /** @param {SubmitEvent} event */
  async #open(event) {
    event.preventDefault();
    const rank = new FormData(/** @type {HTMLFormElement} */ (event.target)).get('rank');
    this.#abort?.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    this.#problem = undefined;
    try {
      const reply = await stream(this.url(`console${query({ rank })}`), signal);
      this.#inputUrl = reply.headers.get('Location');
      this.#text = '';
      const reader = reply.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let part = await reader.read(); !part.done; part = await reader.read()) await this.#show(part.value);
    } catch (problem) {
      if (!signal.aborted) this.#problem = problem;
    }
    this.#inputUrl = '';
    this.requestUpdate();
  }

  /** @param {string} output */
  async #show(output) {
    const before = this.#text;
    this.#text = (before + output.replace(CONTROLS, '')).slice(-MAX_CHARACTERS);
    this.requestUpdate();
    await this.updateComplete;
    if (this.#text !== before) this.querySelector('pre')?.scrollTo(0, 1e9);
  }

  /** @param {string} text */
  #type(text) {
    this.#typed = this.#typed
      .then(() => post(this.#inputUrl, { text }))
      .catch((problem) => {
        this.#problem = problem;
        this.requestUpdate();
      });
  }

  /** @param {SubmitEvent} event */
  #enter(event) {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.target);
    this.#type(`${new FormData(form).get('line')}\n`);
    form.reset();
  }

  render() {
    const ranks = this.job.status.workers.length > 1;
    return html`<section class="panel"><header><h2>Shell</h2></header><div class="body stack">
      ${this.#text ? html`<pre class="log console" tabindex="0">${this.#text}</pre>` : nothing}${problemMark(this.#problem)}
      ${
        this.#inputUrl
          ? html`<form class="row" @submit=${this.#enter}><input class="grow mono" name="line" maxlength="1000" aria-label="Command" autocomplete="off" spellcheck="false">
          <button class="small">Run</button><button type="button" class="small" @click=${() => this.#type(String.fromCharCode(3))}>Ctrl-C</button>
          <button type="button" class="small" @click=${() => this.#abort?.abort()}>Close</button></form>`
          : html`<form class="row" @submit=${this.#open}>${ranks ? html`<input name="rank" type="number" min="0" placeholder="rank 0" aria-label="Rank">` : nothing}
          <button class="small">Open a shell</button></form>`
      }</div></section>`;
  }
}
customElements.define('job-console', JobConsole);
