// What the tests of tables and items share: one tab, signed in as an operator.
import assert from 'node:assert/strict';
import { after, afterEach } from 'node:test';
import { addRoute, api, launch, openTab, OPERATOR, press, see, signIn, SITE } from './browser.js';

const browser = await launch();
after(() => browser.close());
export const page = await openTab(browser);
afterEach(async () => {
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  assert.deepEqual(page.problems.splice(0), []);
});
await signIn(page, OPERATOR);
await see(page, 'Sign out');

export const described = async (TableName) => (await api('DescribeTable', { TableName })).Table;
export const column = (number) => page.locator(`tbody td:nth-child(${number})`).allTextContents();
export const closed = () => page.locator('dialog').first().waitFor({ state: 'detached' });

export async function putAll(table, items) {
  const open = items.map((Item) => ({ PutRequest: { Item } }));
  while (open.length > 0) {
    const { UnprocessedItems = {} } = await api('BatchWriteItem', { RequestItems: { [table]: open.splice(0, 25) } });
    open.push(...(UnprocessedItems[table] ?? []));
  }
}

/** Sets controls, which are found by the beginning of their labels. */
export async function fill(values, within = page) {
  for (const [label, value] of Object.entries(values)) {
    const text = new RegExp(`^${label}`);
    const control = within.locator('label').filter({ hasText: text }).last().locator('input, select, textarea');
    if (typeof value === 'boolean') {
      await control.setChecked(value);
    } else if (await control.evaluate((element) => element.tagName === 'SELECT')) {
      await control.selectOption({ label: value });
    } else {
      await control.fill(value);
    }
  }
}

/** Answers the console's question about an edit. */
export async function answer(choice) {
  await page.getByRole('alertdialog').waitFor();
  await press(page, choice);
  await page.getByRole('alertdialog').waitFor({ state: 'detached' });
}

/** Stands between the page and the server for one operation, until the test ends. */
export const intercept = (operation, handle) =>
  addRoute(page, `${SITE}/`, (route) =>
    route.request().headers()['x-amz-target']?.endsWith(`.${operation}`)
      ? handle(route, route.request().postDataJSON())
      : route.fallback(),
  );

export const refuse = (route, message) =>
  route.fulfill({ status: 400, json: { __type: 'ValidationException', message } });

/** Holds the next call of an operation. `held` gives its route. Later calls pass. */
export async function holdNext(operation) {
  let hold;
  const held = new Promise((resolve) => (hold = resolve));
  let calls = 0;
  await intercept(operation, (route) => (calls++ === 0 ? hold(route) : route.fallback()));
  return { held };
}

/** Lets a held call pass, and waits until the page has acted on the answer. */
export async function release(route) {
  await route.continue();
  await (await route.request().response()).finished();
  await page.evaluate(() => fetch('/console/settings.json').then(() => new Promise(requestAnimationFrame)));
}
