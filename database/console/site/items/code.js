// A request as a command of the AWS CLI, or as a program. Stored text appears only inside string literals.
import { quoted } from './values.js';

/** @typedef {'Scan' | 'Query' | 'ExecuteStatement'} Operation */
/**
 * @typedef {object} Target
 * @property {string} endpoint
 * @property {string} region
 * @property {string} [keyId] of a server that accepts every secret; otherwise the client uses its own credentials
 */

/** @param {string} name such as TableName @param {string} separator */
const lowerCase = (name, separator) => name.replace(/(?<=.)[A-Z]/g, `${separator}$&`).toLowerCase();

/** @param {object} request @returns {[string, any][]} */
const members = (request) => Object.entries(request).filter(([, value]) => value !== undefined);

/** @param {{ExpressionAttributeValues?: Item}} request */
export const hasBinary = (request) =>
  Object.values(request.ExpressionAttributeValues ?? {}).some((value) => value.B !== undefined);

/**
 * @param {unknown} value
 * @param {{truth: (value: boolean) => string, bytes: (literal: string) => string}} language
 * @returns {string}
 */
function literal(value, language) {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'boolean' ? language.truth(value) : quoted(String(value));
  }
  if (Array.isArray(value)) {
    return `[${value.map((each) => literal(each, language)).join(', ')}]`;
  }
  const member = (/** @type {[string, unknown]} */ [name, inner]) =>
    `${quoted(name)}: ${name === 'B' && typeof inner === 'string' ? language.bytes(quoted(inner)) : literal(inner, language)}`;
  return `{${members(value).map(member).join(', ')}}`;
}

const JSON_TEXT = { truth: String, bytes: String };
const JAVASCRIPT = { truth: String, bytes: (/** @type {string} */ text) => `Buffer.from(${text}, "base64")` };
const PYTHON = {
  truth: (/** @type {boolean} */ value) => (value ? 'True' : 'False'),
  bytes: (/** @type {string} */ text) => `base64.b64decode(${text})`,
};

/** @param {string} text */
const shellWord = (text) => (/^[\w.:/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** @param {[string, unknown]} member */
function flag([name, value]) {
  const option = lowerCase(name, '-');
  if (typeof value === 'boolean') {
    return value ? `--${option}` : `--no-${option}`;
  }
  const text = typeof value === 'string' ? value : literal(value, JSON_TEXT);
  // A terminal acts on control characters, and the CLI loads a value that is the address of a file. JSON hides both.
  if (typeof value === 'string' && /[^ -~]|^\w+:\/\//.test(text)) {
    return `--cli-input-json ${shellWord(literal({ [name]: value }, JSON_TEXT))}`;
  }
  return `--${option}${text.startsWith('-') ? '=' : ' '}${shellWord(text)}`;
}

/** @type {(operation: Operation, request: object, target: Target) => string} */
function command(operation, request, { endpoint, region, keyId }) {
  return [
    (keyId === undefined ? '' : `AWS_ACCESS_KEY_ID=${shellWord(keyId)} AWS_SECRET_ACCESS_KEY=any \\\n`) +
      `aws dynamodb ${lowerCase(operation, '-')}`,
    `--endpoint-url ${shellWord(endpoint)} --region ${shellWord(region)}`,
    // Version 1 refuses this flag. Without it, that version would encode the Base64 again, and find nothing.
    ...(hasBinary(request) ? ['--cli-binary-format base64'] : []),
    ...members(request).map(flag),
  ].join(' \\\n  ');
}

/** @param {Operation} operation @returns {string[]} the member of an answer that continues it, and that of a request */
const continuation = (operation) =>
  operation === 'ExecuteStatement' ? ['NextToken', 'NextToken'] : ['LastEvaluatedKey', 'ExclusiveStartKey'];

/** @type {(operation: Operation, request: object, target: Target) => string} */
function javaScript(operation, request, { endpoint, region, keyId }) {
  const [answered, asked] = continuation(operation);
  const credentials =
    keyId === undefined ? '' : `\n  credentials: { accessKeyId: ${quoted(keyId)}, secretAccessKey: "any" },`;
  return `import { DynamoDBClient, ${operation}Command } from "@aws-sdk/client-dynamodb";

const client = new DynamoDBClient({
  endpoint: ${quoted(endpoint)},
  region: ${quoted(region)},${credentials}
});
const request = {
${members(request)
  .map(([name, value]) => `  ${name}: ${literal(value, JAVASCRIPT)},`)
  .join('\n')}
};
do {
  const page = await client.send(new ${operation}Command(request));
  page.Items?.forEach((item) => console.dir(item, { depth: null }));
  request.${asked} = page.${answered};
} while (request.${asked});`;
}

/** @type {(operation: Operation, request: object, target: Target) => string} */
function python(operation, request, { endpoint, region, keyId }) {
  const [answered, asked] = continuation(operation);
  const credentials =
    keyId === undefined ? '' : `\n    aws_access_key_id=${quoted(keyId)},\n    aws_secret_access_key="any",`;
  return `${hasBinary(request) ? 'import base64\n' : ''}import boto3

client = boto3.client(
    "dynamodb",
    endpoint_url=${quoted(endpoint)},
    region_name=${quoted(region)},${credentials}
)
request = {
${members(request)
  .map(([name, value]) => `    "${name}": ${literal(value, PYTHON)},`)
  .join('\n')}
}
while True:
    page = client.${lowerCase(operation, '_')}(**request)
    for item in page.get("Items", []):
        print(item)
    if "${answered}" not in page:
        break
    request["${asked}"] = page["${answered}"]`;
}

export const LANGUAGES = { 'AWS CLI': command, JavaScript: javaScript, Python: python };
