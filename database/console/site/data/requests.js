// The recent requests of applications, with their errors.
import { useMemo, useState } from 'preact/hooks';
import { callAsOperator } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { count, millis, rate, time, visible } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, button, checkbox, facts, heading, notice, shown } from '../ui/parts.js';

/** @typedef {{requests: RecentRequest[], isIncomplete: boolean}} Followed The newest request is first. */

const REQUESTS_MAX = 1000;
const REFRESH_MILLIS = 1000;
/** A busy server can get requests faster than the page reads them. */
const PAGES_PER_REFRESH_MAX = 40;
/** @type {Followed} */
const NOTHING = { requests: [], isIncomplete: false };

/**
 * Asks again for the newest known request. If the server has it no more, it has been reset or restarted, and the list
 * begins anew.
 * @param {Followed} known @param {boolean} AllAccounts @param {AbortSignal} signal
 * @returns {Promise<Followed>}
 */
async function follow(known, AllAccounts, signal) {
  const newest = known.requests.at(0);
  let { requests, isIncomplete } = newest ? known : NOTHING;
  let After = newest ? newest.Number - 1 : 0;
  for (let pages = 0, more = true; more && pages < PAGES_PER_REFRESH_MAX; pages++) {
    const page = await callAsOperator('GetRequests', { After, AllAccounts }, signal);
    if (newest && pages === 0) {
      const first = page.Requests.shift();
      if (first?.Number !== newest.Number || first.Time !== newest.Time) {
        return follow(NOTHING, AllAccounts, signal);
      }
    }
    const all = [...page.Requests.toReversed(), ...requests];
    isIncomplete ||= page.Incomplete || all.length > REQUESTS_MAX;
    [requests, After, more] = [all.slice(0, REQUESTS_MAX), page.Last, page.More];
  }
  return { requests, isIncomplete };
}

/** @param {RecentRequest} request */
const hasFailed = ({ Status, Error }) => Status >= 300 || Error !== undefined;

/** @param {RecentRequest} request */
const outcome = (request) => [
  hasFailed(request) ? badge(request.Error ?? `HTTP ${request.Status}`, 'bad') : badge('OK', 'good'),
  request.Faults.map((fault) => [' ', badge(fault.Kind, 'warn')]),
];

/** @param {RecentRequest} request @param {() => void} onClose */
function details(request, onClose) {
  const lines = request.Body.split('\n').map((line) => visible(line, Infinity));
  const content = [
    facts([
      ['Time', time(request.Time)],
      ['Account', request.AccountId],
      ['Region', visible(request.Region)],
      ['Result', [outcome(request), ' ', visible(request.Message ?? '', 2000)]],
    ]),
    request.Faults.map((fault) => notice(visible(`${fault.Description} ${fault.Advice}`, 2000), 'warn')),
    html`<pre class="code" tabindex="0">${lines.join('\n')}</pre>`,
    request.Truncated && notice('The server has kept only the beginning of this request.', 'warn'),
  ];
  return dialog({ title: request.Operation, content, isWide: true, onClose });
}

export default function Requests() {
  const [allAccounts, setAllAccounts] = useState(false);
  const [onlyErrors, setOnlyErrors] = useState(false);
  const [opened, setOpened] = useState(/** @type {RecentRequest | undefined} */ (undefined));
  const known = useMemo(() => ({ current: NOTHING }), [allAccounts]);
  const followed = useLoad(
    async (signal) => (known.current = await follow(known.current, allAccounts, signal)),
    [allAccounts],
    REFRESH_MILLIS,
  );
  /** @type {import('../ui/grid.js').Column<RecentRequest>[]} */
  const columns = [
    { title: 'Operation', cell: (request) => button(request.Operation, () => setOpened(request), { kind: 'link' }) },
    { title: 'Time', cell: (request) => time(request.Time) },
    ...(allAccounts ? [{ title: 'Account', cell: (/** @type {RecentRequest} */ request) => request.AccountId }] : []),
    { title: 'Result', kind: 'text', cell: (request) => [outcome(request), ' ', visible(request.Message ?? '', 200)] },
    { title: 'Request', kind: 'text', cell: (request) => html`<code>${visible(request.Body, 100)}</code>` },
    { title: 'RCU', kind: 'number', cell: (request) => rate(request.ReadUnits), rank: (each) => each.ReadUnits },
    { title: 'WCU', kind: 'number', cell: (request) => rate(request.WriteUnits), rank: (each) => each.WriteUnits },
    { title: 'Duration', kind: 'number', cell: (request) => millis(request.Millis), rank: (each) => each.Millis },
  ];
  const filter = {
    label: 'Find a request',
    text: (/** @type {RecentRequest} */ each) =>
      [each.Operation, each.AccountId, each.Error, each.Message, each.Body, ...each.Faults.map((it) => it.Kind)].join(
        ' ',
      ),
  };
  const list = (/** @type {Followed} */ { requests, isIncomplete }) => [
    listing({
      columns,
      rows: requests.filter((request) => !onlyErrors || hasFailed(request)),
      filter,
      isStacked: true,
      whenEmpty: onlyErrors ? 'None of these requests has failed.' : 'No request has arrived yet.',
    }),
    isIncomplete && notice(`Some older requests are missing. This page keeps the last ${count(REQUESTS_MAX)}.`),
  ];
  return html`
    ${heading('Requests', "What applications have sent, the newest first. The console's own calls are left out.", [
      checkbox('Only errors', onlyErrors, setOnlyErrors),
      checkbox('All accounts', allAccounts, setAllAccounts),
    ])}
    <section class="card">${shown(followed, list)}</section>
    ${opened && details(opened, () => setOpened(undefined))}
  `;
}
