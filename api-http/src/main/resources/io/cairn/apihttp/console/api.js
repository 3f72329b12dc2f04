// Sends requests to a member with the token of the user who is logged in.

import {fromBase64, toBase64} from './bytes.js';
import {takeOver} from './owner.js';

const TOKEN = 'cairn-token';
const USER = 'cairn-user';
const UNENDED = 'cairn-unended';

/** These turn a login request into the beginning or the end of a session. `ConsoleSessions` of the server has the same strings. */
const NEW_SESSION = 'new-session';
const END_SESSION = {name: '', password: 'end-session'};

/** A larger response could stall the page, so it is read only when the user asks for it. */
const RESPONSE_BYTES_MAX = 1000000;

/** Longer keys do not fit into the path of a request, where each byte takes three characters. */
const PATH_KEY_BYTES_MAX = 20000;

const WRITE_MILLIS_MAX = 30000;
const LOGOUT_MILLIS_MAX = 5000;

/** The gRPC codes of a request that the store has refused. After any other error, a write may have been applied. */
const REFUSALS = [3, 5, 6, 7, 8, 9, 11, 12, 16];

/** The gRPC code of a member that is stopping or has no leader. */
export const UNAVAILABLE = 14;

/** The messages that are exceptions to `REFUSALS`. */
const REFUSED_AT_ONCE = /^etcdserver: no leader/;
const FAILED_LATE = /^cairn: (?:too many large responses|the request was executed)/;

const NO_LEADER = 'The member has no leader. If this lasts longer than a few seconds, the Cluster page shows why.';
const TIMED_OUT = 'The request timed out, and the Cluster page may show why.';
const TOO_LARGE = 'The request is larger than --max-request-bytes allows.';
const NO_SESSION = 'Your session had ended. Try again.';

/** Maps the prefix of an error message to the flag that `StoreError` sets and to the message for the user. */
const ERRORS = {
  'etcdserver: user name is empty': ['needsLogin', NO_SESSION],
  'etcdserver: invalid auth token': ['needsLogin', NO_SESSION],
  'etcdserver: revision of auth store is old': ['needsLogin', NO_SESSION],
  'etcdserver: permission denied': ['denied', 'You do not have permission for this request.'],
  'etcdserver: authentication failed, invalid user ID or password': [null, 'The user name or the password is wrong.'],
  'etcdserver: root user does not exist': [null, 'There is no user root. Add it, and grant it the role root.'],
  'etcdserver: root user does not have root role': [null, 'The user root lacks the role root. Grant it that role.'],
  'etcdserver: no leader': ['leaderless', NO_LEADER],
  'etcdserver: leader changed': ['leaderless', NO_LEADER],
  'etcdserver: request timed out': ['timedOut', TIMED_OUT],
  'context deadline exceeded': ['timedOut', TIMED_OUT],
  'etcdserver: mvcc: required revision has been compacted': ['compacted', 'This revision has been compacted.'],
  'etcdserver: requested lease not found': [null, 'The lease has expired or was revoked.'],
  'etcdserver: mvcc: database space exceeded': [null, 'The storage quota is full. The Cluster page shows what to do.'],
  'etcdserver: request is too large': [null, TOO_LARGE],
  'grpc: received message larger than max': [null, TOO_LARGE],
  'etcdserver: invalid auth management':
    [null, 'While authentication is on, the user root and the role root must exist, and that user must keep that role.'],
  'etcdserver: user name already exists': [null, 'A user with this name exists already.'],
  'etcdserver: role name already exists': [null, 'A role with this name exists already.'],
  'etcdserver: user name not found': [null, 'The user does not exist.'],
  'etcdserver: role name not found': [null, 'The role does not exist.'],
  'etcdserver: duplicate key given in txn request': [null, 'A branch of a transaction may change each key only once.'],
  'etcdserver: too many operations in txn request': [null, 'The transaction has more rows than --max-txn-ops allows.'],
  'etcdserver: key not found': [null, 'A key whose lease is to be kept does not exist.'],
  'etcdserver: too large lease TTL': [null, 'The TTL is too long.'],
  'etcdserver: mvcc: required revision is a future revision': [null, 'The store has not reached this revision.'],
  'etcdserver: corrupt cluster': [null, 'An alarm blocks the cluster. The Cluster page shows what to do.'],
  'etcdserver: server stopped': [null, 'The member is stopping.'],
  'cairn: refused: this member has no record of that undo':
    ['forgotten', 'The member has no record of this undo. It keeps the last few until it restarts, each for the user who started it.'],
  'etcdserver: too many requests': [null, 'The member is overloaded. Try again in a moment.'],
  'etcdserver: rpc not supported for learner': [null, 'A learner does not serve this request. Use the console of another member.'],
};

let loginRequired = false;
let hasExpired = false;

/** An error that a member returned. It has the flags of `ERRORS`, `isRefusal` if the request had no effect, and `isOutage`. */
export class StoreError extends Error {
  constructor({message = '', code, status}) {
    // Strip the gRPC prefix from watch errors.
    const text = message.replace(/^rpc error: code = \w+ desc = /, '');
    const [flag, meaning] = ERRORS[Object.keys(ERRORS).find((start) => text.startsWith(start))] ?? [];
    super(meaning ?? (text.replace(/^(?:etcdserver|cairn|auth|grpc): (?:refused: )?/, '') || 'The store gave no reason.'));
    this.code = code;
    this.isRefusal = REFUSED_AT_ONCE.test(text) || ((REFUSALS.includes(code) || status < 500) && !FAILED_LATE.test(text));
    if (flag) {
      this[flag] = true;
    }
    this.isOutage = this.leaderless || this.timedOut || code === UNAVAILABLE;
  }
}

/** Thrown if a response exceeds the caller's size limit. `start` is the beginning of its body. */
export class ResponseTooLong extends Error {
  constructor(start) {
    super(`The response is longer than the ${start.length} bytes that the console reads at once.`);
    this.start = start;
  }
}

export function user() {
  return sessionStorage.getItem(USER);
}

/** Whether the member has refused a request for lack of a valid session. */
export function needsLogin() {
  return loginRequired;
}

/** Whether the last session has ended without a logout. */
export function hasExpiredSession() {
  return hasExpired;
}

/** Logs in. The window receives the event `session`, as it does when a session ends, or `stranger` if the user inherits nothing. */
export async function logIn(name, password) {
  const {token} = await authenticate(NEW_SESSION, {name, password});
  const inherits = takeOver(name, await rolesOf(name, token));
  sessionStorage.setItem(TOKEN, token);
  sessionStorage.setItem(USER, name);
  sessionStorage.removeItem(UNENDED);
  loginRequired = false;
  hasExpired = false;
  dispatchEvent(new Event(inherits ? 'session' : 'stranger'));
}

async function authenticate(token, request, options) {
  const headers = {Authorization: token, 'Content-Type': 'application/json'};
  const response = await send('', '/v3/auth/authenticate', {method: 'POST', headers, body: JSON.stringify(request), needsLeader: true, ...options});
  return parsed(await connected(response.text()), response);
}

/** Makes all members refuse the present token. `hasUnendedSession` reports a failure, also after the document is loaded again. */
export async function endSession() {
  sessionStorage.setItem(UNENDED, 'true');
  const options = {keepalive: true, signal: AbortSignal.timeout(LOGOUT_MILLIS_MAX)};
  if (await authenticate(sessionStorage.getItem(TOKEN), END_SESSION, options).then(() => true, () => false)) {
    sessionStorage.removeItem(UNENDED);
  }
}

export function hasUnendedSession() {
  return sessionStorage.getItem(UNENDED) !== null;
}

/** The store does not have the roles of an account that a plugin has verified, and refuses the request. */
async function rolesOf(name, token) {
  const response = await connected(fetch('/v3/auth/user/get', {method: 'POST', headers: {Authorization: token}, body: JSON.stringify({name})}));
  const body = await connected(response.text());
  const error = response.ok ? null : errorOf(body, response);
  if (error && (error.leaderless || !error.isRefusal)) {
    throw error;
  }
  return error ? [] : parsed(body, response).roles ?? [];
}

export function logOut({isRequired = true} = {}) {
  sessionStorage.removeItem(TOKEN);
  sessionStorage.removeItem(USER);
  loginRequired = isRequired;
  dispatchEvent(new Event('session'));
}

/** Ends the login, or the need for one, if authentication has been turned off. The member then serves a request without a token. */
export async function checkAuthentication() {
  // A member that does not respond is reported elsewhere.
  if ((loginRequired || user() !== null) && await fetch('/console/api/member').then(({ok}) => ok, () => false)) {
    logOut({isRequired: false});
  }
}

/**
 * Sends a request.
 * @param member the client URL of a member; empty for the one that served this page
 * @throws StoreError if the member refuses
 */
async function send(member, path, {headers, needsLeader, ...options}) {
  const token = sessionStorage.getItem(TOKEN);
  const sent = fetch(member + path, {
    ...options,
    headers: {...token && {Authorization: token}, ...headers, ...needsLeader && {'Grpc-Metadata-Hasleader': 'true'}},
  });
  const response = await connected(sent, 'The member does not respond.');
  if (response.ok) {
    return response;
  }
  const error = errorOf(await connected(response.text()), response);
  // Keep the session if another member refuses the token (it may have restarted), or if the refusal concerns an earlier
  // session.
  if (error.needsLogin && member === '' && token === sessionStorage.getItem(TOKEN)) {
    hasExpired ||= token !== null;
    logOut();
  }
  throw error;
}

/** The gateway reports errors in JSON, and the other endpoints in plain text. A proxy may respond with an HTML error page. */
function errorOf(body, response) {
  if (response.headers.get('Content-Type')?.startsWith('text/plain') && !body.startsWith('{')) {
    return new StoreError({message: body.trim(), status: response.status});
  }
  const refusal = parsed(body, response);
  return new StoreError(typeof refusal.error === 'object' ? refusal.error : refusal);
}

function parsed(json, {status, statusText}) {
  try {
    return JSON.parse(json);
  } catch (error) {
    throw new Error(`The response does not come from the store: ${status} ${statusText}`.trimEnd(), {cause: error});
  }
}

/** Awaits a network operation, and replaces the browser's error message with `message`. */
async function connected(operation, message = 'The connection to the member was lost.') {
  try {
    return await operation;
  } catch (error) {
    const isOutage = error instanceof TypeError || error.name === 'TimeoutError';
    throw isOutage ? Object.assign(new Error(message, {cause: error}), {isOutage}) : error;
  }
}

function post(member, path, body, signal, needsLeader) {
  return send(member, `/v3/${path}`, {method: 'POST', headers: {'Content-Type': 'application/json'}, body, signal, needsLeader});
}

/**
 * Calls `/v3/<path>` of the JSON gateway.
 * @param member the client URL of a member; by default the one that served this page
 * @param bytesMax how much of the response to read; a longer one throws `ResponseTooLong`
 * @param needsLeader whether a member without a leader refuses at once instead of waiting for one
 */
export async function call(path, body = {}, {member = '', signal, bytesMax = RESPONSE_BYTES_MAX, needsLeader = false} = {}) {
  const response = await post(member, path, JSON.stringify(body), signal, needsLeader);
  return parsed(await boundedText(response, bytesMax), response);
}

/** Runs a request that changes the store. Its error has `isWrite`, and `isUnknown` if the change may have been applied. */
export async function writing(request) {
  try {
    return await request(AbortSignal.timeout(WRITE_MILLIS_MAX));
  } catch (error) {
    throw Object.assign(error, {isWrite: true, isUnknown: !error.isRefusal});
  }
}

/** Like `call`, for a change. Leaving the page does not cancel it, and its whole response is read. */
export function write(path, body) {
  return writing((signal) => call(path, body, {signal, bytesMax: Infinity, needsLeader: true}));
}

/** Gets `/console/api/<path>`, which serves what etcd's API lacks. An integer that a number would round arrives as a string. */
export async function get(path, parameters, {member = '', ...options} = {}) {
  const response = await send(member, `/console/api/${path}?${new URLSearchParams(parameters)}`, options);
  const json = await connected(response.text());
  const exact = (token) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  return parsed(json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[\d.eE+-]+/g, exact), response);
}

/** Asks the member one of the questions that `cairnutl` asks, such as `Top`. */
export function inspect(ask, fields, options) {
  return get('inspect', {question: JSON.stringify({ask, ...fields})}, {...options, method: 'POST'});
}

/** The metrics of a member in Prometheus' text format. They need no token, which saves a CORS preflight. */
export async function metrics({member = '', signal} = {}) {
  const response = await connected(fetch(`${member}/metrics`, {signal}));
  if (!response.ok) {
    throw new StoreError({message: `${response.status} ${response.statusText}`});
  }
  return connected(response.text());
}

async function boundedText(response, bytesMax) {
  const length = Number(response.headers.get('Content-Length') ?? 0);
  if (length > 0 && length <= bytesMax) {
    return connected(response.text());
  }
  const decoder = new TextDecoder();
  const reader = response.body.getReader();
  let text = '';
  for (let part = await connected(reader.read()); !part.done; part = await connected(reader.read())) {
    text += decoder.decode(part.value, {stream: true});
    if (text.length > bytesMax) {
      await reader.cancel();
      throw new ResponseTooLong(text.slice(0, bytesMax));
    }
  }
  return text;
}

/**
 * The value of a key at a revision, or its first `bytesMax` bytes.
 * @param serializable whether the member reads its own state without a leader
 * @returns the bytes as `value`, and the number of missing bytes as `rest`
 */
export async function value(key, revision, bytesMax, serializable) {
  // Browsers resolve the path segments "." and "..", even if they are percent-encoded.
  const isStep = key.length <= 2 && key.every((byte) => byte === 0x2e);
  if (serializable || isStep || key.length > PATH_KEY_BYTES_MAX) {
    const {kvs} = await call('kv/range', {key: toBase64(key), revision, serializable}, {bytesMax: Infinity});
    return {value: fromBase64(kvs?.[0].value), rest: 0};
  }
  const path = Array.from(key, (byte) => '%' + byte.toString(16).padStart(2, '0')).join('');
  const headers = bytesMax === Infinity ? {} : {Range: `bytes=0-${bytesMax - 1}`};
  const response = await send('', `/kv/${path}?${new URLSearchParams({revision})}`, {headers});
  const bytes = new Uint8Array(await connected(response.arrayBuffer()));
  const size = Number(response.headers.get('Content-Range')?.split('/')[1] ?? bytes.length);
  const end = size > bytes.length ? lastCharacter(bytes) : bytes.length;
  return {value: bytes.subarray(0, end), rest: size - end};
}

/** The offset of the last UTF-8 character, which may be incomplete in a truncated value. */
function lastCharacter(bytes) {
  let at = bytes.length - 1;
  while (at > bytes.length - 4 && (bytes[at] & 0xc0) === 0x80) {
    at--;
  }
  return at;
}

/**
 * The lines that a WebSocket receives; null if it cannot be opened. Browsers allow all tabs together six connections of HTTP/1.1
 * to a host, and WebSockets do not count among them.
 */
function overWebSocket(path, body, signal) {
  const token = sessionStorage.getItem(TOKEN);
  const socket = new WebSocket(`${location.origin.replace('http', 'ws')}/v3/${path}`, token ? ['Bearer', token] : []);
  const {promise, resolve} = Promise.withResolvers();
  const ended = new AbortController();
  const end = () => {
    ended.abort();
    socket.close();
    resolve(null);
  };
  const lines = new ReadableStream({
    start(queue) {
      const on = (target, type, listener) => target.addEventListener(type, listener, {signal: ended.signal});
      const close = () => {
        end();
        queue.close();
      };
      on(socket, 'open', () => {
        socket.send(body);
        resolve(lines);
      });
      on(socket, 'message', ({data}) => queue.enqueue(data + '\n'));
      on(socket, 'close', close);
      on(signal, 'abort', close);
    },
    cancel: end,
  });
  return promise;
}

/** Sends the requests of a streaming call, and yields its results until it is aborted. Throws if the stream ends earlier. */
export async function* stream(path, requests, signal) {
  // A WebSocket hides why it has failed, and browsers delay the next one after each failure.
  await get('member', {}, {signal});
  signal.throwIfAborted();
  const body = requests.map((request) => JSON.stringify(request)).join('\n');
  // Many proxies pass on no WebSockets by default.
  const text = await overWebSocket(path, body, signal) ?? (await post('', path, body, signal)).body.pipeThrough(new TextDecoderStream());
  const reader = text.getReader();
  let rest = '';
  try {
    for (let part = await connected(reader.read()); !part.done; part = await connected(reader.read())) {
      const lines = (rest + part.value).split('\n');
      rest = lines.pop();
      for (const line of lines.filter(Boolean)) {
        const message = JSON.parse(line);
        if (message.error) {
          throw new StoreError(message.error);
        }
        yield message.result;
      }
    }
  } finally {
    reader.cancel().catch(() => {}); // A stream that has already failed cannot be cancelled.
  }
  throw new Error('The member has closed the connection.');
}
