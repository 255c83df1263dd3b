import { priorities, queueChoices } from '../core/admission.js';
import { post } from '../core/api.js';
import { Fresh, html, nothing } from '../core/part.js';
import { mayPause } from '../core/roles.js';
import { tell } from '../core/says.js';
import { choiceField, textField, send } from './fields.js';
import { JobPanel } from './job-panel.js';

/** Changes a job's time limit, priority and queue. */
class JobUpdate extends JobPanel {
  choices = new Fresh(this, (/** @type {AbortSignal} */ signal) => queueChoices(this.job.spec.user, signal));

  /** @param {SubmitEvent} event */
  async submit(event) {
    const form = /** @type {HTMLFormElement} */ (event.target);
    if (!(await send(event, (values) => post(this.url('update'), values)))) return;
    tell(`Job ${this.job.metadata.id} changed`);
    form.reset();
  }

  render() {
    const { spec, status } = this.job;
    const rules = this.choices.value?.rules ?? new Map();
    const others = status.state === 'PENDING' ? [...rules.keys()].filter((name) => name !== spec.queue) : [];
    return html`<form class="panel" @submit=${this.submit}><header><h2>Change</h2></header><div class="body form even">
      ${textField('time', spec.time.limitSeconds && !mayPause(spec.queue) ? 'Shorter time limit' : 'Time limit', '', 'such as 2h')}
      ${choiceField('priority', 'Priority', ['', ...priorities(rules.get(spec.queue))], '', 'unchanged')}
      ${others.length ? choiceField('queue', 'Queue', ['', ...others], '', 'unchanged') : nothing}
      <button>Apply</button></div></form>`;
  }
}
customElements.define('job-update', JobUpdate);
