// What the signed-in role may do. The server decides; this only hides what it would refuse.
import { session } from './session.js';

/** @import { Identity } from 'types/roles.js' */

const ROLES = ['viewer', 'submitter', 'operator', 'admin'];
const USER_KEY = 'stoker-user';

const who = () => /** @type {{who?: Identity}} */ (session).who;

/** @param {string} role */
const atLeast = (role) => ROLES.indexOf(who()?.role ?? '') >= ROLES.indexOf(role);

/** Whether the caller is bound to no queues. */
export const seesAll = () => who()?.queues.length === 0;

/** @param {string} queue @param {string} parent */
export const within = (queue, parent) => queue === parent || queue.startsWith(`${parent}/`);

/** @param {string} queue */
export const mayUse = (queue) => seesAll() || (who()?.queues ?? []).some((own) => within(queue, own));

export const maySubmit = () => atLeast('submitter');

export const mayOperate = () => atLeast('operator') && seesAll();

/** Whether the caller may change the simulated fleet, as the demo's guests may too. */
export const maySteer = () => mayOperate() || (who()?.user === 'unknown' && !who()?.token);

/** @param {string} queue */
export const mayPause = (queue) => atLeast('operator') && mayUse(queue);

export const mayAdminister = () => atLeast('admin') && seesAll();

/** @param {{user: string, queue: string}} spec */
export const mayReadLog = ({ user, queue }) => mayUse(queue) && (atLeast('operator') || user === who()?.user);

/** @param {{user: string, queue: string}} spec of a job, or of a service's replicas */
export const mayChange = (spec) => maySubmit() && mayReadLog(spec);

/** @param {{user: string, queue: string}} spec */
export const mayReadFiles = (spec) => mayChange(spec) && (mayAdminister() || spec.user === who()?.user);

const AUTOMATIC_HOLD = /^(idle rule$|overrun rule$|rule for |exit code )/;

/** @param {{spec: {user: string, queue: string}, status: {heldBy: string | null}}} job */
export const mayRelease = ({ spec, status }) =>
  mayChange(spec) && (atLeast('operator') || status.heldBy === who()?.user || AUTOMATIC_HOLD.test(status.heldBy ?? ''));

/** @param {{user: string, role: string, queues: string[]}} token */
export const mayRevoke = ({ user, role, queues }) =>
  atLeast(user === who()?.user ? role : 'admin') && (queues.length ? queues.every(mayUse) : seesAll());

export const myToken = () => who()?.token;

/** Whether the server knows no user, as in the demo; the visitor then chooses a name. */
export const anonymous = () => !who()?.user;

/** Whether the caller is a known user who operates nothing. */
export const isOrdinary = () => !anonymous() && !atLeast('operator');

export const myName = () => who()?.user || localStorage.getItem(USER_KEY) || 'visitor';

/** @param {string} name */
export const chooseName = (name) => localStorage.setItem(USER_KEY, name);

/** The query that names the user of a submission, where the server knows none. */
export const asUser = () => ({ user: anonymous() ? myName() : '' });
