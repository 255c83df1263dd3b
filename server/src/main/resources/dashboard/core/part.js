// What every component starts from: Lit without a shadow root, so that one stylesheet and one
// accessibility tree serve the whole page. Text reaches the page through Lit's bindings alone.
import { LitElement } from 'lit';
import { get } from './api.js';
import { live } from './live.js';

export { html, svg, nothing } from 'lit';

export class Part extends LitElement {
  createRenderRoot() {
    return this;
  }

  // Listens while this part is on the page.
  listen(source, topic, listener) {
    this.addController({
      hostConnected: () => source.addEventListener(topic, listener),
      hostDisconnected: () => source.removeEventListener(topic, listener),
    });
  }
}

// Renders its host again whenever one of `topics` of `source` changes.
export class Watch {
  constructor(host, source, ...topics) {
    for (const topic of topics) host.listen(source, topic, () => host.requestUpdate());
  }
}

// Keeps one GET fresh while its host is on the page and the page is visible. Keeps the last answer
// while the next one is under way; a newer request wins over an older one.
export class Fresh {
  constructor(host, load, everyMillis = 0) {
    this.value = undefined;
    this.problem = undefined;
    this.host = host;
    this.load = load;
    this.everyMillis = everyMillis;
    // An error must not outlast the outage that caused it.
    host.listen(live, 'state', () => { if (this.problem && live.state === 'live') this.refresh(); });
    host.addController(this);
  }

  hostConnected() {
    this.refresh();
    if (this.everyMillis) {
      this.timer = setInterval(() => {
        if (!document.hidden && !this.busy) this.refresh();
      }, this.everyMillis);
    }
  }

  hostDisconnected() {
    clearInterval(this.timer);
    this.abort?.abort();
  }

  async refresh() {
    this.abort?.abort();
    const abort = new AbortController();
    this.abort = abort;
    this.busy = true;
    try {
      const value = await this.load(abort.signal);
      if (this.abort !== abort) return;
      this.value = value;
      this.problem = undefined;
    } catch (problem) {
      if (problem.name === 'AbortError' || this.abort !== abort) return;
      this.problem = problem;
    } finally {
      if (this.abort === abort) this.busy = false;
    }
    this.host.requestUpdate();
  }
}

// The reply of one path, which may be a function. When the path changes, the old reply is dropped at
// once, so that no page shows one object under the name of another. An empty path asks for nothing.
export function polled(host, path, everyMillis = 0) {
  const wanted = () => (typeof path === 'function' ? path() : path);
  let asked;
  const fresh = new Fresh(host, async (signal) => {
    asked = wanted();
    return asked ? get(asked, signal) : undefined;
  }, everyMillis);
  host.addController({
    hostUpdate() {
      if (asked === wanted()) return;
      fresh.value = undefined;
      fresh.problem = undefined;
      fresh.refresh();
    },
  });
  return fresh;
}
