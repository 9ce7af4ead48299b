// Signed calls to the server that served the console.
import { signed } from './signature.js';

/** @import {AccessKey} from './signature.js' */

const ANSWER_MILLIS_MAX = 35_000;
/** Shorter, so that a server which hangs does not look healthy for long. */
const OPERATOR_MILLIS_MAX = 15_000;
/** The server's own words are DynamoDB's, and meant for those who write a signer. */
const PLAIN_WORDS = new Map([
  ['UnrecognizedClientException', 'The access key ID or the session token is wrong.'],
  [
    'InvalidSignatureException',
    "The secret access key is wrong, a proxy changes the Host header, or this device's clock has jumped.",
  ],
]);
const INVALID_KEY = ['UnrecognizedClientException', 'InvalidSignatureException', 'ExpiredTokenException'];
const STORED_REGION = 'stator.region';
const STORED_KEY = 'stator.key';
/** @type {AccessKey} */
const ANY_KEY = { id: 'console', secret: 'any', token: '' };

/** An error that the server has answered with, or the lack of an answer. */
export class ApiError extends Error {
  /** @param {string} type @param {string} message */
  constructor(type, message) {
    super(message || type);
    this.type = type;
  }
}

/** @param {unknown} error @param {string} type */
export const isError = (error, type) => error instanceof ApiError && error.type === type;

/** Whether the key is valid, and its policies do not allow the call. @param {unknown} error */
export const isDenial = (error) =>
  error instanceof ApiError && error.type === 'AccessDeniedException' && error.message.startsWith('User: ');

let settings = { Region: '', Regions: [''], RequiresKey: true, Embedded: false };
/** The server refuses a signature whose time is far from its own, whatever this device's clock says. */
let clockOffsetMillis = 0;
/** @type {AccessKey | undefined} */
let key;

/** Reads the server's settings and the key of this tab. */
export async function connect() {
  const response = await send('/console/settings.json', { cache: 'no-store' });
  settings = await response.json();
  settings.Region = settings.Regions.find((name) => name === sessionStorage.getItem(STORED_REGION)) ?? settings.Region;
  clockOffsetMillis = Date.parse(response.headers.get('date') ?? '') - Date.now() || 0;
  key = JSON.parse(sessionStorage.getItem(STORED_KEY) ?? 'null') ?? (settings.RequiresKey ? undefined : ANY_KEY);
}

export const requiresKey = () => settings.RequiresKey;
/** Whether the server is that of `stator start`, which has the calls for tests. */
export const isEmbedded = () => settings.Embedded;
export const region = () => settings.Region;
export const regions = () => settings.Regions;
/** @param {string} name the region for which this tab signs from its next load on */
export const chooseRegion = (name) => sessionStorage.setItem(STORED_REGION, name);
export const keyId = () => key?.id;
export const serverMillis = () => Date.now() + clockOffsetMillis;

/**
 * Tries a key, and keeps it until the tab is closed.
 * @param {AccessKey} candidate
 */
export async function signIn(candidate) {
  if (!/^[!-~]+$/.test(candidate.id + candidate.token)) {
    throw new Error('An access key ID and a session token have only ASCII characters, and no spaces.');
  }
  // The router answers this by itself, so that an operator can sign in during an outage.
  await post('/', jsonHeaders('DynamoDB_20120810.DescribeEndpoints'), new TextEncoder().encode('{}'), {
    signer: candidate,
  }).catch((error) => isDenial(error) || Promise.reject(error));
  sessionStorage.setItem(STORED_KEY, JSON.stringify(candidate));
}

export const signOut = () => sessionStorage.clear();

/** @param {string} path @param {RequestInit} options */
async function send(path, options) {
  try {
    const signal = options.signal ?? AbortSignal.timeout(ANSWER_MILLIS_MAX);
    return await fetch(path, { ...options, credentials: 'omit', signal });
  } catch {
    throw new ApiError('NoAnswer', `The server at ${location.host} does not answer.`);
  }
}

/**
 * Sends a signed POST, and throws the error that it is answered with.
 * @param {string} path
 * @param {Record<string, string>} headers
 * @param {Uint8Array<ArrayBuffer>} body
 * @param {{signer?: AccessKey, signal?: AbortSignal}} [options]
 */
export const post = (path, headers, body, options) => sendSigned({ method: 'POST', path, headers, body }, options);

/**
 * @param {{method: string, path: string, headers: Record<string, string>, body: Uint8Array<ArrayBuffer>, service?: string}} request
 * @param {{signer?: AccessKey, signal?: AbortSignal}} [options]
 */
async function sendSigned(request, { signer = key ?? ANY_KEY, signal } = {}) {
  const { method, path, body } = request;
  const url = new URL(path, location.origin);
  const headers = signed({ ...request, url }, signer, settings.Region, new Date(serverMillis()));
  const response = await send(path, { method, headers, body: body.length > 0 ? body : undefined, signal });
  if (!response.ok) {
    const error = await response.json().catch(() => ({ message: `${response.status} ${response.statusText}` }));
    const type = error.__type?.split('#').pop() ?? response.headers.get('x-amzn-errortype') ?? 'HttpError';
    throw new ApiError(type, PLAIN_WORDS.get(type) ?? error.message ?? error.Message ?? '');
  }
  return response;
}

/** @param {string} target */
const jsonHeaders = (target) => ({ 'content-type': 'application/x-amz-json-1.0', 'x-amz-target': target });

/** @param {string} target @param {object} request @param {AbortSignal} [signal] */
async function callTarget(target, request, signal) {
  const response = await post('/', jsonHeaders(target), new TextEncoder().encode(JSON.stringify(request)), { signal });
  // TagResource and UntagResource answer without a body.
  return JSON.parse((await response.text()) || '{}');
}

/** @type {<K extends keyof DataAnswers>(operation: K, request?: object) => Promise<DataAnswers[K]>} */
export const call = (operation, request = {}) => callTarget(`DynamoDB_20120810.${operation}`, request);

/** @type {<K extends keyof StreamAnswers>(operation: K, request: object) => Promise<StreamAnswers[K]>} */
export const callStreams = (operation, request) => callTarget(`DynamoDBStreams_20120810.${operation}`, request);

/**
 * Calls Lambda's API for event source mappings.
 * @param {'GET' | 'POST' | 'PUT' | 'DELETE'} method
 * @param {string} rest what follows the path of all mappings
 * @param {object} [request]
 */
export async function callMappings(method, rest, request) {
  const path = `/2015-03-31/event-source-mappings${rest}`;
  const body = new TextEncoder().encode(request ? JSON.stringify(request) : '');
  const headers = { 'content-type': 'application/json' };
  return (await sendSigned({ method, path, headers, body, service: 'lambda' })).json();
}

/**
 * A browser opens six connections to a server. The signal frees the one that a call holds during an outage.
 * @type {<K extends keyof OperatorCallAnswers>(operation: K, request?: object, signal?: AbortSignal) => Promise<OperatorCallAnswers[K]>}
 */
export const callAsOperator = (operation, request = {}, signal = undefined) =>
  callTarget(
    `StatorAdmin_20261221.${operation}`,
    request,
    AbortSignal.any([AbortSignal.timeout(OPERATOR_MILLIS_MAX), ...(signal ? [signal] : [])]),
  );

/** Loading a seed can take longer than an operator's call may. */
export const resetAccount = () => callTarget('StatorAdmin_20261221.ResetAccount', {});

export const OPERATORS_KEY =
  "an access key with 'operator: true', or with a policy that allows stator:List* and stator:Describe*";

/** Whether the key may see the cluster. Throws the server's error if the key is no longer valid. */
export async function isOperator() {
  if (!settings.RequiresKey) {
    return true;
  }
  // The router checks the key first, and then refuses this request by itself. So no other node is waited for.
  const refusal = await callAsOperator('DescribeHeat', { Seconds: 0 }).catch((error) => error);
  if (INVALID_KEY.some((type) => isError(refusal, type))) {
    throw refusal;
  }
  return !isError(refusal, 'AccessDeniedException');
}
