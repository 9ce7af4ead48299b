// What the tests in Chromium share. ConsoleTest, in module conformance, starts the server and sets the variables.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';
import { signed } from '../site/api/signature.js';

export const ENDPOINT = process.env.STATOR_ENDPOINT ?? assert.fail('STATOR_ENDPOINT names no server');
export const OPERATOR = { id: 'operator', secret: 'secret-of-the-operator', token: '' };
export const TENANT = { id: 'tenant', secret: 'secret-of-the-tenant', token: 'a-session-token' };

/** Chromium resolves this name to the loopback address, and treats it as any host on plain HTTP. */
export const SITE = `http://stator.test:${new URL(ENDPOINT).port}`;

const PATIENCE_MILLIS = 60_000;

export const launch = () =>
  chromium.launch({
    executablePath: process.env.CHROMIUM,
    args: [
      '--disable-gpu',
      '--no-proxy-server',
      `--host-resolver-rules=MAP *.test ${new URL(ENDPOINT).hostname}, MAP * ~NOTFOUND`,
    ],
  });

/** Calls the API from outside the browser. */
export async function api(operation, request, key = OPERATOR, endpoint = ENDPOINT) {
  const url = new URL(endpoint);
  const body = new TextEncoder().encode(JSON.stringify(request));
  const target = operation.includes('.') ? operation : `DynamoDB_20120810.${operation}`;
  const unsigned = { 'content-type': 'application/x-amz-json-1.0', 'x-amz-target': target };
  const headers = signed({ url, headers: unsigned, body }, key, 'us-east-1', new Date());
  const response = await fetch(url, { method: 'POST', headers, body });
  const answer = await response.json();
  assert.ok(response.ok, JSON.stringify(answer));
  return answer;
}

export async function until(condition) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  while (!(await condition())) {
    assert.ok(Date.now() < deadline, `still false: ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}

/** @param keys the types of the partition key and the sort key, by name */
export async function createTable(TableName, keys, more = {}, key = OPERATOR) {
  const request = {
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    KeySchema: Object.keys(keys).map((AttributeName, i) => ({ AttributeName, KeyType: i ? 'RANGE' : 'HASH' })),
    AttributeDefinitions: Object.entries(keys).map(([AttributeName, AttributeType]) => ({
      AttributeName,
      AttributeType,
    })),
  };
  await api('CreateTable', { ...request, ...more }, key);
  await until(async () => (await api('DescribeTable', { TableName }, key)).Table.TableStatus === 'ACTIVE');
}

/** Opens a tab. Its `problems` are the script errors, violations of the policy, alerts and missing files. */
export async function openTab(browser, options = {}) {
  const page = await (await browser.newContext(options)).newPage();
  page.setDefaultTimeout(PATIENCE_MILLIS);
  page.problems = [];
  page.on('pageerror', (error) => page.problems.push(error.stack));
  page.on('dialog', (dialog) => (page.problems.push(`dialog: ${dialog.message()}`), dialog.dismiss()));
  page.on('console', (message) => {
    // Chromium also logs each refusal of the API.
    if (message.type() === 'error' && !/status of (400|413|503)/.test(message.text())) {
      page.problems.push(`${message.text()} at ${message.location().url}`);
    }
  });
  await page.goto(`${SITE}/console`);
  return page;
}

export async function signIn(page, { id, secret, token }) {
  await page.getByLabel('Access key ID').fill(id);
  await page.getByLabel('Secret access key').fill(secret);
  await page.getByLabel('Session token').fill(token);
  await page.keyboard.press('Enter');
}

/** Chromium confirms a route before the page uses it, so this waits until a request of the page is caught. */
export async function addRoute(page, url, handle, options) {
  const probe = `${SITE}/console/settings.json`;
  let isCaught = false;
  await page.route(url, handle, options);
  await page.route(probe, (route) => ((isCaught = true), route.continue()), { times: 1 });
  await until(async () => (await page.evaluate((address) => fetch(address).then(() => {}), probe), isCaught));
}

export const visit = (page, place) => page.goto(`${SITE}/console#/${place}`);
export const press = (page, name) => page.getByRole('button', { name, exact: true }).last().click();
export const see = (page, text) => page.getByText(text).first().waitFor();

/** Replaces what the editor holds, as pasting does. */
export async function type(page, text) {
  await page.getByRole('textbox', { name: /^(Item|Statement)/ }).focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText(text);
}

export async function editorText(page) {
  await page.locator('.ace_editor').waitFor();
  return page.evaluate(() => window.ace.edit(document.querySelector('.ace_editor')).getValue());
}
