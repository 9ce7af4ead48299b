// Signature Version 4. It does not use crypto.subtle, which browsers offer only on HTTPS and at local addresses.
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** @typedef {{id: string, secret: string, token: string}} AccessKey The token is empty unless the key is temporary. */

/**
 * Returns the headers of a request together with those that sign it.
 * @param {{url: URL, headers: Record<string, string>, body: Uint8Array, method?: string, service?: string}} request
 *   header names are in lower case; the query is sorted, and encoded as the signature demands
 * @param {AccessKey} key
 * @param {string} region
 * @param {Date} now
 * @returns {Record<string, string>}
 */
export function signed({ url, headers, body, method = 'POST', service = 'dynamodb' }, key, region, now) {
  const time = now.toISOString().replace(/[-:]|\.\d+/g, '');
  const sent = { ...headers, 'x-amz-date': time, ...(key.token ? { 'x-amz-security-token': key.token } : {}) };
  const covered = Object.entries({ ...sent, host: url.host }).sort(([a], [b]) => (a < b ? -1 : 1));
  const names = covered.map(([name]) => name).join(';');
  const lines = covered.map(([name, value]) => `${name}:${value}\n`).join('');
  const canonical = [method, url.pathname, url.search.slice(1), lines, names, bytesToHex(sha256(body))].join('\n');
  const scope = [time.slice(0, 8), region, service, 'aws4_request'];
  const text = ['AWS4-HMAC-SHA256', time, scope.join('/'), bytesToHex(sha256(utf8ToBytes(canonical)))].join('\n');
  const signature = [...scope, text].reduce(
    (secret, part) => hmac(sha256, secret, utf8ToBytes(part)),
    utf8ToBytes(`AWS4${key.secret}`),
  );
  const credential = `${key.id}/${scope.join('/')}`;
  return {
    ...sent,
    authorization: `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${bytesToHex(signature)}`,
  };
}
