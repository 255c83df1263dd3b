import { Part, html } from '../core/part.js';
import { get, query } from '../core/api.js';
import { follow } from '../core/download.js';
import { plural } from '../core/format.js';

const POLL_MILLIS = 1_000;
const FIRST_BYTES = 65_536;
const KEPT_CHARS = 200_000;
const TAIL_LINES = 500;
const MAX_MARKS = 2_000;
const MAX_DOWNLOADED_RANKS = 64;
const MAX_LISTED_RANKS = 200;

/** @param {string} text */
const literal = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

// The output of one rank, or of all ranks in the order of time; follows until told not to.
class LogView extends Part {
  static properties = {
    jobId: {}, ranks: { type: Number }, attempt: { type: Number }, live: { type: Boolean },
    attempts: { attribute: false }, earlier: { state: true }, search: { state: true }, large: { state: true },
    rank: { state: true }, follow: { state: true }, text: { state: true }, note: { state: true },
  };

  constructor() {
    super();
    this.rank = 'all';
    this.earlier = '';
    this.search = '';
    this.follow = true;
  }

  connectedCallback() {
    super.connectedCallback();
    this.timer = setInterval(() => {
      if ((this.follow || this.more) && !document.hidden && !this.busy && (this.live || !this.settled)) this.read();
    }, POLL_MILLIS);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearInterval(this.timer);
  }

  willUpdate(changed) {
    if (['rank', 'attempt', 'earlier', 'search'].some((name) => changed.has(name))) this.restart();
    if (changed.has('live')) this.settled = false;
  }

  restart() {
    this.text = '';
    this.offset = -FIRST_BYTES;
    this.cursor = '';
    this.more = false;
    this.cut = false;
    this.matches = 0;
    this.note = 'Loading…';
    this.generation = (this.generation ?? 0) + 1;
    this.settled = false;
    this.busy = false;
    this.read();
  }

  async read() {
    const generation = this.generation;
    this.busy = true;
    try {
      // Only the lines of a rank go on across a replacement.
      if (this.single() && !this.search && !this.attempts?.[0]?.replacements) await this.readOne(generation);
      else await this.readAll(generation);
      // After the job ended, one more read has seen everything, unless it says that there is more.
      if (generation === this.generation) this.settled = !this.live && !this.more;
    } catch (problem) {
      if (generation === this.generation) {
        this.note = problem.message;
        this.settled = !this.live;
      }
    } finally {
      if (generation === this.generation) this.busy = false;
    }
  }

  single() {
    return /^\d+$/.test(this.rank) || this.ranks === 1;
  }

  async readOne(generation) {
    const rank = this.rank === 'all' ? '0' : this.rank;
    const { items } = await get(`/api/v1/jobs/${this.jobId}/logs${query({ rank, attempt: this.earlier || this.attempt, offset: this.offset })}`);
    if (generation !== this.generation) return;
    const piece = items[0];
    this.note = piece && !piece.known ? piece.message ?? 'no log yet' : '';
    if (!piece?.known) return;
    this.cut ||= this.offset < 0 && piece.offset > 0;
    this.more = piece.nextOffset < piece.size;
    this.offset = piece.nextOffset;
    this.take(this.text + piece.text);
  }

  async readAll(generation) {
    const place = this.cursor ? { cursor: this.cursor } : { tail: this.search ? '' : TAIL_LINES };
    const grep = this.search && `(?i)${literal(this.search)}`;
    const page = await get(`/api/v1/jobs/${this.jobId}/lines${query({ attempt: this.earlier || this.attempt, rank: this.rank, grep, follow: this.live || '', ...place })}`);
    if (generation !== this.generation) return;
    this.cursor = page.cursor;
    this.more = page.more;
    this.note = page.missing.map((one) => `rank ${one.rank}: ${one.message}`).join('; ');
    this.matches += page.items.length;
    this.cut ||= page.items.length >= (place.tail || Infinity);
    this.take(this.text + page.items.map((line) => `${this.single() ? '' : `[${line.rank}${line.role ? ` ${line.role}` : ''}] `}${line.text}${line.open && this.single() ? '' : '\n'}`).join(''));
    this.requestUpdate();
    if (this.search && this.more && this.isConnected) await this.readAll(generation);
  }

  take(text) {
    if (text === this.text) return;
    this.cut ||= text.length > KEPT_CHARS;
    this.text = clean(text).slice(-KEPT_CHARS);
  }

  updated(changed) {
    const view = this.querySelector('pre');
    if (this.follow && view && (changed.has('text') || changed.has('follow'))) view.scrollTop = view.scrollHeight;
  }

  render() {
    const file = query({ attempt: this.earlier || this.attempt, rank: this.rank });
    return html`<div class=${this.large ? 'log-large' : ''} @keydown=${(e) => { if (e.key === 'Escape') this.large = false; }}><div class="row log-bar">
        <input class="grow" type="search" maxlength="200" placeholder="Search" aria-label="Search the log"
          @change=${(e) => { this.search = e.target.value; }} @input=${(e) => { if (!e.target.value) this.search = ''; }}>
        ${this.attempts.length > 1 ? html`<select aria-label="Attempt" @change=${(e) => { this.earlier = e.target.value; }}>
          <option value="">Last attempt</option>${this.attempts.map(({ number }) => html`<option value=${number} .selected=${this.earlier === String(number)}>Attempt ${number}</option>`)}</select>` : ''}
        ${this.ranks > MAX_LISTED_RANKS ? html`<input type="number" aria-label="Rank" placeholder="Rank" min="0" max=${this.ranks - 1}
          @change=${(e) => { if (e.target.reportValidity()) this.rank = e.target.value ? String(e.target.valueAsNumber) : 'all'; }}>` : ''}
        ${this.ranks > 1 && this.ranks <= MAX_LISTED_RANKS ? html`<select aria-label="Rank" @change=${(e) => { this.rank = e.target.value; }}>
          <option value="all">All ranks</option>${this.roles.map(({ name }) => html`<option>${name}</option>`)}${Array.from({ length: this.ranks }, (_, i) => html`<option value=${i}>Rank ${i}</option>`)}</select>` : ''}
        ${this.single() || this.ranks <= MAX_DOWNLOADED_RANKS ? html`<a class="button" download @click=${follow} href=${`/api/v1/jobs/${this.jobId}/logs/download${file}`}>Download</a>` : ''}
        <button @click=${() => { this.large = !this.large; }}>${this.large ? 'Close' : 'Expand'}</button></div>
      <pre class="log" tabindex="0" aria-label="log">${this.text ? this.marked() : this.note || this.search ? '' : 'No output.'}</pre>
      <div class="row note"><span class="faint grow" role="status">${this.note || this.extent()}</span>
        ${this.live ? html`<label class="row"><input type="checkbox" .checked=${this.follow} @change=${(e) => { this.follow = e.target.checked; }}>Follow</label>` : ''}</div></div>`;
  }

  extent() {
    if (!this.search) return this.cut ? 'The end of the log. Search and download cover all of it.' : '';
    return `${plural(this.matches, 'matching line')}${this.more ? ' so far' : ''}${this.cut ? '; the last are shown' : ''}`;
  }

  marked() {
    const pieces = this.search ? this.text.split(new RegExp(`(${literal(this.search)})`, 'i')) : [this.text];
    return pieces.length > 2 * MAX_MARKS ? this.text : pieces.map((piece, i) => (i % 2 ? html`<mark>${piece}</mark>` : piece));
  }
}
customElements.define('log-view', LogView);

// Terminal colours and other control sequences have no meaning here. A progress bar shows its last state;
// a final carriage return stays, so that the next piece overwrites that line.
function clean(text) {
  return text.replace(/\u001b\[[0-9;?]*[ -/]*[@-~]/g, '').replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/g, '')
    .split('\n').map((line) => line.split('\r').findLast(Boolean) ?? '').join('\n') + (text.endsWith('\r') ? '\r' : '');
}
