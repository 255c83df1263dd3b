import { Part, html, polled } from '../core/part.js';
import { put } from '../core/api.js';
import { queueVerb } from '../core/actions.js';
import { duration } from '../core/format.js';
import { send } from '../parts/fields.js';
import { empty } from '../parts/marks.js';
import { RULE_COLUMNS, useColumns } from '../parts/queue-columns.js';
import { filledColumns, listing, table } from '../parts/table.js';
import { sharesPanel } from '../parts/user-shares.js';
import { mayOperate, mayPause } from '../core/roles.js';
import { tell } from '../core/says.js';

// Each tenant's place: what it holds, what it waits for, and since when.
class QueuesScreen extends Part {
  constructor() {
    super();
    this.queues = polled(this, '/api/v1/queues?limit=1000', 2_000);
    this.shares = polled(this, '/api/v1/user-shares?limit=100', 10_000);
    this.policy = polled(this, '/api/v1/policies', 10_000);
  }

  async act(name, verb) {
    if (await queueVerb(name, verb)) this.queues.refresh();
  }

  add(event) {
    const form = event.target;
    send(event, async ({ name, owns }) => {
      await put(`/api/v1/queues/${encodeURIComponent(name ?? '')}?onlyNew=true`, { owns });
      tell(`Queue ${name} added; jobs select it with “queue: ${name}”`);
      form.reset();
      this.queues.refresh();
    }, { update_refused: 'name', invalid_parameter: 'name' });
  }

  render() {
    const queues = this.queues.value?.items ?? [];
    const policy = this.policy.value?.spec;
    return html`<div class="screen-head"><h1>Queues</h1><span class="grow"></span>
        ${policy ? html`<span class="muted">order <b>${policy.order}</b> · placement <b>${policy.place}</b> · ${policy.strict
          ? 'no job overtakes the first' : policy.backfill !== 'none' ? html`backfill <b>${policy.backfill}</b>` : `others may pass for ${duration(policy.reserveAfterSeconds)}`}
          · <span title="policy lendUnassigned" data-lending>GPUs outside quotas are <b>${policy.lendUnassigned === 'on' ? 'lent' : 'not lent'}</b></span></span>` : ''}</div>
      <div class="stack"><section class="panel">${listing(this.queues, [...useColumns(queues), ['', (queue) => this.action(queue), 'row-actions']],
          empty('No queue yet', html`Operators add one with <code>stoker queue create</code>.`))}
        ${mayOperate() ? html`<form class="pager" @submit=${this.add}><label><input name="name" required maxlength="128" placeholder="research/vision" aria-label="Name of the new queue"></label>
          <label><input name="owns" maxlength="4096" placeholder="own nodes, such as n03" aria-label="Nodes that it owns"></label>
          <button class="small">Add queue</button></form>` : ''}</section>
      ${queues.length ? html`<section class="panel"><header><h2>Members and limits</h2></header>${table(filledColumns(RULE_COLUMNS, queues), queues)}</section>` : ''}
      ${sharesPanel(this.shares)}</div>`;
  }

  action({ metadata: { name }, spec: { paused } }) {
    return mayPause(name) ? html`<button class="small" @click=${() => this.act(name, paused ? 'resume' : 'pause')}>${paused ? 'Resume' : 'Pause'}</button>` : '';
  }
}
customElements.define('queues-screen', QueuesScreen);
