// What a person may do, with the questions that go before what destroys or disturbs.
import { get, post, patch, query } from './api.js';
import { attempt, confirm, tell } from './says.js';
import { plural } from './format.js';

const job = (id, verb, body = {}) => post(`/api/v1/jobs/${id}/${verb}`, body);
const REASON = { reason: 'from the dashboard' };

const WORDS = { cancel: 'cancelled', hold: 'held', release: 'released', requeue: 'requeued' };

/**
 * @param {any} shown a job, or an array
 * @returns {Promise<any>} the job, or one of its tasks, that has a checkpoint
 */
async function leavingCheckpoint(shown) {
  const { metadata, status } = shown;
  if (!status.tasks) return status.finishedAt && status.state !== 'TIMED_OUT' && status.checkpoint ? shown : undefined;
  const filter = { array: metadata.id, state: 'FAILED,CANCELLED', resumable: true, limit: 1, fields: 'metadata.id,status.checkpoint' };
  return (await get(`/api/v1/jobs${query(filter)}`)).items[0];
}

/**
 * @param {any} holder a job with a checkpoint
 * @returns {Promise<object | undefined>} the fields of the request that the person chose, if any
 */
async function chooseStart({ metadata, status: { checkpoint: { step, path, node } } }) {
  const which = `${step === null ? '' : ` of step ${step}`}${path ? ` in ${path}` : ''}${node ? ` on ${node}` : ''}`;
  const answer = await confirm({
    title: `Resume job ${metadata.id} from its checkpoint?`,
    text: `It has a checkpoint${which}. Starting over leaves that checkpoint behind, and in an array those of all requeued tasks.`,
    yes: 'Resume',
    other: 'Start over',
    danger: false,
  });
  if (!answer) return undefined;
  return answer === 'other' ? { restart: true } : { resume: true };
}

// Runs one verb on some jobs; asks first before work is lost.
export async function onJobs(verb, jobs) {
  const ids = jobs.map((j) => j.metadata.id);
  const running = jobs.filter((j) => ['RUNNING', 'SCHEDULED'].includes(j.status.state)).length;
  const what = ids.length === 1 ? `Job ${jobs[0].metadata.task?.name ?? ids[0]}` : plural(ids.length, 'job');
  if (verb === 'cancel' || (verb === 'requeue' && running)) {
    const names = jobs.map(({ metadata }) => `${metadata.task?.name ?? metadata.id} ${metadata.name}`).join(', ');
    const agreed = await confirm({
      title: verb === 'cancel' ? `Cancel ${what.toLowerCase()}?` : `Put ${what.toLowerCase()} back into the queue?`,
      text: verb === 'cancel'
        ? `${names}. ${running ? 'Running workers are asked to stop, then killed after their grace time. ' : ''}A cancelled job is not retried.`
        : `${names}. Running workers are stopped; a job starts again from its last checkpoint, or from the beginning.`,
      yes: verb === 'cancel' ? `Cancel the job${ids.length > 1 ? 's' : ''}` : 'Requeue',
    });
    if (!agreed) return false;
  }
  const starts = new Map();
  for (const one of verb === 'requeue' ? jobs : []) {
    let holder;
    if (!(await attempt('', async () => { holder = await leavingCheckpoint(one); }))) return false;
    starts.set(one, holder ? await chooseStart(holder) : {});
    if (!starts.get(one)) return false;
  }
  const body = verb === 'cancel' || verb === 'requeue' ? REASON : {};
  // A job that has ended since the click must not start over.
  const bodyOf = ({ status }) => (verb === 'requeue' && !status.finishedAt && !status.tasks ? { ...body, ifRunning: true } : body);
  return attempt(`${what} ${WORDS[verb]}`, async () => {
    const replies = await Promise.all(jobs.map((j) => job(j.metadata.id, verb, { ...bodyOf(j), ...starts.get(j) })));
    for (const warning of replies.flatMap((reply) => reply.warnings ?? [])) tell('Warning', warning, 'danger');
  });
}

export async function drain(node, reason) {
  const held = node.status.jobs.length;
  const agreed = await confirm({
    title: `Drain ${node.metadata.name}?`,
    text: `It takes no new work until it is undrained. ${held ? `${plural(held, 'job')} on it may finish.` : 'Nothing runs on it now.'}`,
    yes: 'Drain the node',
  });
  if (!agreed) return false;
  return attempt(`${node.metadata.name} drains`, () =>
    post(`/api/v1/nodes/${node.metadata.id}/drain`, { reason: reason || 'from the dashboard' }));
}

export const undrain = (node) => attempt(`${node.metadata.name} ${node.status.state === 'UP' ? 'takes work again' : `is undrained, but still ${node.status.display}`}`, () =>
  post(`/api/v1/nodes/${node.metadata.id}/undrain`));

export const queueVerb = (name, verb) => attempt(`Queue ${name} ${verb === 'pause' ? 'paused' : 'resumed'}`, () =>
  post(`/api/v1/queues/${encodeURIComponent(name)}/${verb}`));

export const clearFault = (id) => attempt(`Fault ${id} cleared; a silent node returns only when its agent does`, () => post(`/api/v1/faults/${id}/clear`));

export const simulate = (change) => patch('/api/v1/simulation', change);
