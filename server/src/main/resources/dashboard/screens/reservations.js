import { post } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { Part, html, nothing } from '../core/part.js';
import { mayOperate } from '../core/roles.js';
import { tell } from '../core/says.js';
import { choiceField, textField, send } from '../parts/fields.js';
import { dateMark, empty, stateMark } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing } from '../parts/table.js';

/** @import { Reservation } from 'types/reservations.js' */

const MAX_NAMED_NODES = 8;

/** @param {string} [text] */
const names = (text) => text?.split(/[\s,]+/).filter(Boolean);

class ReservationsScreen extends Part {
  reservations = new ResourceList(this, 'reservations');

  /** @param {SubmitEvent} event */
  create(event) {
    const form = /** @type {HTMLFormElement} */ (event.target);
    send(event, async ({ start, gpus, nodes, users, queues, ...texts }) => {
      const { status } = await post('/api/v1/reservations', {
        ...texts,
        start: start && new Date(start).toISOString(),
        gpus: gpus && Number(gpus),
        nodes: names(nodes),
        users: names(users),
        queues: names(queues),
      });
      tell(`${texts.name} created`, `It has ${plural(status.gpus, 'GPU')} on ${plural(status.nodes.length, 'node')}.`);
      form.reset();
      this.reservations.refresh();
    });
  }

  render() {
    /** @type {import('../parts/table.js').Column<Reservation>[]} */
    const columns = [
      ['Reservation', ({ metadata, spec }) => html`<span class="name">${metadata.name}</span>${detail(spec.note)}`],
      [
        'State',
        ({ status }) => (status.open ? stateMark('active', 'good', 'dot') : stateMark('planned', 'idle', 'ring')),
      ],
      [
        'For',
        ({ spec }) =>
          spec.kind === 'maintenance'
            ? html`<span class="badge why">maintenance</span>`
            : [...spec.users, ...spec.queues.map((queue) => `queue ${queue}`)].join(', ') || 'everyone',
      ],
      [
        'Start',
        ({ spec, status }) =>
          html`${dateMark(status.startAt)}${detail(spec.cron && `repeats ${spec.cron}, ${spec.zone}`)}`,
      ],
      ['End', ({ status }) => dateMark(status.endAt)],
      ['GPUs', ({ status }) => count(status.gpus), 'num'],
      [
        'Nodes',
        ({ status: { nodes } }) => (nodes.length > MAX_NAMED_NODES ? plural(nodes.length, 'node') : nodes.join(', ')),
      ],
      [
        '',
        ({ metadata }) =>
          mayOperate()
            ? this.reservations.button('Delete', metadata.name, 'Its nodes become available to all jobs.')
            : nothing,
        'row-actions',
      ],
    ];
    return html`<div class="screen-head"><h1>Reservations</h1><span class="grow"></span>${this.reservations.searchField()}</div><div class="stack">
      <section class="panel">${listing(this.reservations, columns, empty('No reservations', 'Operators reserve nodes for users, queues or maintenance.'))}</section>
      ${mayOperate() ? this.form() : nothing}</div>`;
  }

  form() {
    return html`<form class="panel" @submit=${this.create}><header><h2>New reservation</h2></header><div class="body stack"><div class="fields wide">
      ${textField('name', 'Name')}${choiceField('kind', 'Kind', ['reservation', 'maintenance'])}
      <label class="field"><span>Start</span><input name="start" type="datetime-local" max="9999-01-01T00:00" required></label>${textField('duration', 'Duration', '2h')}${textField('note', 'Note')}
      <label class="field"><span>GPUs, rounded up to whole nodes</span><input name="gpus" type="number" min="1" max="1000000"></label>${textField('nodes', 'or nodes', '', 'with commas')}${textField('rack', 'or a rack')}
      ${textField('users', 'For users', '', 'with commas')}${textField('queues', 'For queues', '', 'with commas')}</div>
      <div><button class="primary">Reserve</button></div></div></form>`;
  }
}
customElements.define('reservations-screen', ReservationsScreen);
