import { count, gpusOfMilli } from '../core/format.js';
import { Part, html, nothing } from '../core/part.js';
import { mayAdminister, mayOperate, mayRevoke, myName, myToken } from '../core/roles.js';
import { link } from '../core/router.js';
import { dateMark, empty } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing } from '../parts/table.js';

/** @import { User, Token } from 'types/users.js' */

/** An administrator's own token may be the last one; `stoker token rotate` replaces it. @param {Token} token */
const offersRevoke = (token) =>
  mayRevoke(token) && token.id !== myToken() && !(token.role === 'admin' && token.user === myName());

/** Users and their tokens. The server shows ordinary users only themselves. */
class UsersScreen extends Part {
  users = new ResourceList(this, 'users');
  tokens = new ResourceList(this, 'tokens');

  render() {
    return html`<div class="screen-head"><h1>Users</h1><span class="grow"></span>
        ${mayOperate() ? this.users.searchField() : html`<span class="muted">Only operators see the roles and tokens of others.</span>`}</div>
      <div class="stack"><section class="panel" data-users>${listing(this.users, this.userColumns(), empty('No users', ''))}</section>
        <section class="panel"><header><h2>Tokens and sign-ins</h2></header>${listing(this.tokens, this.tokenColumns(), empty('No tokens', ''))}</section></div>`;
  }

  /** @returns {import('../parts/table.js').Column<User>[]} */
  userColumns() {
    return [
      [
        'User',
        ({ name, disabled, disabledBy }) => html`<a class="name" href=${link('jobs', '', { user: name })}>${name}</a>
        ${disabled ? html`<span class="badge why">disabled${disabledBy ? ` by ${disabledBy}` : ''}</span>` : nothing}`,
      ],
      ['Role', ({ role }) => role ?? '–'],
      ['Groups', ({ groups }) => groups.join(', ') || '–'],
      ['Member of', ({ queues }) => queues.join(', ') || '–'],
      ['Default queue', ({ defaultQueue }) => defaultQueue],
      ['GPUs', ({ heldGpuMilli }) => gpusOfMilli(heldGpuMilli), 'num'],
      ['Running', ({ running }) => count(running), 'num'],
      ['Pending', ({ pending }) => count(pending), 'num'],
      ['Services', ({ services }) => count(services), 'num'],
      ['Schedules', ({ schedules }) => count(schedules), 'num'],
      ['', (user) => this.action(user), 'row-actions'],
    ];
  }

  /** @param {User} user */
  action({ name, disabled }) {
    if (!mayAdminister() || name === myName()) return nothing;
    const remove = this.users.button(
      'Delete',
      name,
      'Their tokens, secrets, services and schedules are deleted for good. Ended jobs and usage stay.',
    );
    return disabled
      ? [this.users.button('Enable', name), remove]
      : this.users.button(
          'Disable',
          name,
          'Their sign-ins, shells and scheduled runs end at once. Their jobs continue.',
        );
  }

  /** @returns {import('../parts/table.js').Column<Token>[]} */
  tokenColumns() {
    return [
      [
        'Token',
        ({ id }) =>
          html`<span class="mono">${id}</span> ${id === myToken() ? html`<span class="badge">this browser</span>` : nothing}`,
      ],
      ['User', ({ user }) => user],
      ['Role', ({ role, queues }) => html`${role}${detail(queues.join(', '))}`],
      ['Note', ({ note }) => note || '–'],
      ['Last used', ({ usedAt }) => dateMark(usedAt)],
      [
        'Expires',
        ({ expiresAt, expired }) => (expiresAt ? html`${dateMark(expiresAt)}${detail(expired && 'expired')}` : 'never'),
      ],
      [
        '',
        (token) =>
          offersRevoke(token)
            ? this.tokens.button(
                'Revoke',
                token.id,
                `This token of ${token.user}, and the keys that it made, stop at once.`,
              )
            : nothing,
        'row-actions',
      ],
    ];
  }
}
customElements.define('users-screen', UsersScreen);
