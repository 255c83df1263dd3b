// The REST API of this controller. Every failure is a Problem with a title and a way out.

export class Problem extends Error {
  constructor(status, body) {
    // A form has no lines, so the place of an error is its field.
    super(body.errors?.map((e) => `${e.pointer.slice(1)}${e.pointer && ': '}${e.message}`).join('; ') || body.detail || body.title || `The server answered ${status}`);
    this.status = status;
    this.title = body.title || `The server answered ${status}`;
    this.code = body.code || '';
    this.errors = body.errors ?? [];
  }
}

// Any controller will do. Reads are asked of the leader, or of this controller while there is none.
export async function call(method, path, body, signal, accept = 'application/json') {
  if (method !== 'GET') return send(method, path, body, signal, { Accept: accept });
  try {
    return await send(method, path, body, signal, { Accept: accept, 'Stoker-Consistent': 'true' });
  } catch (problem) {
    if (problem.code !== 'no_leader') throw problem;
    return send(method, path, body, signal, { Accept: accept });
  }
}

// A reply that is read while it arrives.
export const stream = (path, signal) => send('POST', path, {}, signal, {}, true);
export const getUnread = (path, signal, headers = {}) => send('GET', path, undefined, signal, headers, true);

async function send(method, path, body, signal, headers, unread = false) {
  const yaml = typeof body === 'string';
  if (body !== undefined) headers['Content-Type'] = yaml ? 'application/yaml' : 'application/json';
  if (body !== undefined) headers['Stoker-Time-Zone'] = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (method === 'POST') headers['Idempotency-Key'] ??= newKey();
  headers['X-Stoker-Csrf'] = localStorage.getItem('stoker-csrf') ?? '';
  let response;
  try {
    response = await fetch(path, {
      method, headers, signal, body: body === undefined || yaml ? body : JSON.stringify(body),
    });
  } catch (failure) {
    if (failure.name === 'AbortError') throw failure;
    throw new Problem(0, {
      title: 'The controller does not answer',
      detail: 'The page reconnects by itself.',
    });
  }
  if (unread && response.ok) return response;
  const text = await response.text();
  const type = response.headers.get('Content-Type') ?? '';
  const parsed = type.includes('json') && text ? JSON.parse(text) : {};
  if (!response.ok) throw new Problem(response.status, parsed);
  return type.includes('json') ? parsed : text;
}

export const get = (path, signal) => call('GET', path, undefined, signal);
export const post = (path, body = {}) => call('POST', path, body);
export const patch = (path, body) => call('PATCH', path, body);
export const put = (path, body) => call('PUT', path, body);

// Submits a job. The same file keeps its key until the controller has answered, also through a reload,
// so pressing the button again after a lost reply makes no second job. `agreed` is asked before a first try.
export async function submit(path, file, agreed = async () => true) {
  const name = `stoker-key ${path} ${JSON.stringify(file)}`;
  if (!sessionStorage[name] && !(await agreed())) return undefined;
  sessionStorage[name] ??= newKey();
  try {
    const made = await send('POST', path, file, undefined, { Accept: 'application/json', 'Idempotency-Key': sessionStorage[name] });
    sessionStorage.removeItem(name);
    return made;
  } catch (problem) {
    if (problem.status >= 400 && problem.status < 500) sessionStorage.removeItem(name);
    else problem.message = 'The job may exist already. Press the button again; it is submitted only once.';
    throw problem;
  }
}

// One key a click: a request that is sent again by the network does its work once.
function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (b) => b.toString(16).padStart(2, '0')).join('');
}

export function query(parameters) {
  const kept = Object.entries(parameters).filter(([, v]) => v !== '' && v !== undefined && v !== null);
  const text = new URLSearchParams(kept).toString();
  return text ? `?${text}` : '';
}
