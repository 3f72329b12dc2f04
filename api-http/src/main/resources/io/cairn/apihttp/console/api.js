// Calls of etcd's JSON gateway, in the name of the user who has logged in.

import {fromBase64, toBase64} from './bytes.js';

const TOKEN = 'cairn-token';
const USER = 'cairn-user';

/** Nothing that the console asks for unasked may keep the reader waiting. */
const ANSWER_BYTES_MAX = 1000000;

/** Longer keys do not fit into the path of a request, where each byte takes three. */
const PATH_KEY_BYTES_MAX = 20000;

const DENIED = 'etcdserver: permission denied';
const LEADERLESS = 'etcdserver: no leader';
const TOKEN_ENDED = 'etcdserver: invalid auth token';

const NO_LEADER = 'The members are choosing a leader, which takes seconds. If it lasts, too few of them run: the page Cluster shows which.';

/** What refusals mean to a reader of the console, by how their texts begin. */
const MEANINGS = {
  'etcdserver: user name is empty': 'This cluster has users: log in first.',
  [DENIED]: 'Your user has no permission for this.',
  [TOKEN_ENDED]: 'Your login has ended: log in again.',
  'etcdserver: authentication failed, invalid user ID or password': 'There is no such user, or the password is wrong.',
  [LEADERLESS]: NO_LEADER,
  'etcdserver: leader changed': NO_LEADER,
  'etcdserver: request timed out': 'No majority of the members has answered in time: the page Cluster shows which are missing. If this was a change, it may have been made: look before you repeat it.',
  'etcdserver: mvcc: database space exceeded': 'The store is full and accepts no changes. The page Cluster says what to do.',
  'etcdserver: request is too large': 'This is more than the store accepts at once: --max-request-bytes is the limit.',
  'etcdserver: too many requests': 'The member has too much to do. Try again in a moment.',
  'etcdserver: rpc not supported for learner': 'This member is a learner, which does not answer that. Use the console of another member.',
};

function meaning(message) {
  const known = Object.keys(MEANINGS).find((start) => message.startsWith(start));
  return MEANINGS[known] ?? (message || 'The store did not say why.');
}

/** An error that the store answered. */
export class StoreError extends Error {
  /** @param member the client URL of the member that answered; empty for the one that served this page */
  constructor({message: answer = '', code}, member = '') {
    const message = answer.replace(/^rpc error: code = \w+ desc = /, ''); // As a watch says it.
    super(meaning(message));
    this.code = code;
    this.loginEnded = message === TOKEN_ENDED;
    this.denied = message === DENIED;
    this.leaderless = message === LEADERLESS;
    // Another member that was restarted has forgotten the login, which this one still knows.
    if (message === TOKEN_ENDED && member === '') {
      logOut();
    }
  }
}

/** An answer that was longer than its caller wanted to read. */
export class LongAnswer extends Error {
  /**
   * @param start the beginning of its text
   * @param length how many bytes it has in all, 0 if the store did not say
   */
  constructor(start, length) {
    super(`The answer is longer than the ${start.length} bytes that the console reads at once.`);
    this.start = start;
    this.length = length;
  }
}

export function user() {
  return sessionStorage.getItem(USER);
}

/** Logs in; the window is told by the event `session`, as it is when a login ends. */
export async function logIn(name, password) {
  const {token} = await call('auth/authenticate', {name, password});
  sessionStorage.setItem(TOKEN, token);
  sessionStorage.setItem(USER, name);
  dispatchEvent(new Event('session'));
}

export function logOut() {
  sessionStorage.removeItem(TOKEN);
  sessionStorage.removeItem(USER);
  dispatchEvent(new Event('session'));
}

function authorization() {
  const token = sessionStorage.getItem(TOKEN);
  return token ? {Authorization: token} : {};
}

function request(path, body, signal, metadata = {}) {
  const headers = {'Content-Type': 'application/json', ...authorization(), ...metadata};
  return send(path, {method: 'POST', headers, body: JSON.stringify(body), signal});
}

function send(path, options) {
  return connected(fetch(path, options), 'The member does not answer.');
}

/** What comes over the network, or an error in these words: each browser has words of its own. */
async function connected(coming, broken = 'The connection to the member has broken.') {
  try {
    return await coming;
  } catch (error) {
    throw error instanceof TypeError ? new Error(broken, {cause: error}) : error;
  }
}

/**
 * The value of a key at a revision, or the first `bytesMax` bytes of it.
 * @param serializable whether the member answers by itself, without a leader
 * @returns the bytes, and how many are missing
 */
export async function value(key, revision, bytesMax, serializable) {
  // Browsers take "." and ".." for steps in the path, however they are written.
  const isStep = key.length <= 2 && key.every((byte) => byte === 0x2e);
  if (serializable || isStep || key.length > PATH_KEY_BYTES_MAX) {
    const {kvs} = await call('kv/range', {key: toBase64(key), revision, serializable}, {bytesMax: Infinity});
    return {value: fromBase64(kvs?.[0].value), rest: 0};
  }
  const path = Array.from(key, (byte) => '%' + byte.toString(16).padStart(2, '0')).join('');
  const range = bytesMax === Infinity ? {} : {Range: `bytes=0-${bytesMax - 1}`};
  const response = await send(`/kv/${path}?revision=${revision}`, {headers: {...authorization(), ...range}});
  if (!response.ok) {
    throw new StoreError({message: (await response.text()).trim()});
  }
  const bytes = new Uint8Array(await connected(response.arrayBuffer()));
  const size = Number(response.headers.get('Content-Range')?.split('/')[1] ?? bytes.length);
  const end = size > bytes.length ? lastCharacter(bytes) : bytes.length;
  return {value: bytes.subarray(0, end), rest: size - end};
}

/** Where the last character begins: a part of a text may end within it, and then it comes with the rest. */
function lastCharacter(bytes) {
  let at = bytes.length - 1;
  while (at > bytes.length - 4 && (bytes[at] & 0xc0) === 0x80) {
    at--;
  }
  return at;
}

/**
 * Calls `/v3/<path>`.
 * @param member the client URL of the member to ask; by default the one that served this page
 * @param bytesMax how much of the answer to read; a longer one throws `LongAnswer`
 * @param needsLeader whether a member without a leader refuses at once, instead of waiting for one
 */
export async function call(path, body = {}, {member = '', signal, bytesMax = ANSWER_BYTES_MAX, needsLeader = false} = {}) {
  const response = await request(`${member}/v3/${path}`, body, signal, needsLeader ? {'Grpc-Metadata-Hasleader': 'true'} : {});
  const answer = parsed(await text(response, bytesMax), response);
  if (!response.ok) {
    throw new StoreError(answer, member);
  }
  return answer;
}

/** A proxy before the member may answer with a page of its own. */
function parsed(json, {status, statusText}) {
  try {
    return JSON.parse(json);
  } catch (error) {
    throw new Error(`The answer does not come from the store: ${status} ${statusText}`.trimEnd(), {cause: error});
  }
}

async function text(response, bytesMax) {
  const length = Number(response.headers.get('Content-Length') ?? 0);
  if (length > 0 && length <= bytesMax) {
    return connected(response.text());
  }
  const decoder = new TextDecoder();
  const reader = response.body.getReader();
  let read = '';
  for (let part = await connected(reader.read()); !part.done; part = await connected(reader.read())) {
    read += decoder.decode(part.value, {stream: true});
    if (read.length > bytesMax) {
      await reader.cancel();
      throw new LongAnswer(read.slice(0, bytesMax), length);
    }
  }
  return read;
}

/**
 * The page for Prometheus, which members show to every client.
 * @param member the client URL of the member to ask; by default the one that served this page
 */
export async function metrics({member = '', signal} = {}) {
  const response = await send(`${member}/metrics`, {signal});
  if (!response.ok) {
    throw new StoreError({message: `${response.status} ${response.statusText}`});
  }
  return response.text();
}

/** The results of a stream, until it is aborted; an error if it ends before. */
export async function* stream(path, body, signal) {
  const response = await request(`/v3/${path}`, body, signal);
  if (!response.ok) {
    const refusal = parsed(await connected(response.text()), response);
    throw new StoreError(refusal.error ?? refusal);
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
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
  throw new Error('The member has ended the connection.');
}
