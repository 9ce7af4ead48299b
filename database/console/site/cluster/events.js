import { time, visible } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { heading, shown } from '../ui/parts.js';
import { REFRESH_MILLIS, useAnswer } from './calls.js';

/** @type {import('../ui/grid.js').Column<{Time: string, Event: string}>[]} */
const COLUMNS = [
  { title: 'Time', cell: (each) => html`<time>${time(each.Time)}</time>` },
  { title: 'Event', kind: 'text', cell: (each) => visible(each.Event, 1000) },
];

export default function Events() {
  const events = useAnswer('ListEvents', {}, 2 * REFRESH_MILLIS);
  return html`${heading('Events', 'Changes of nodes, replicas and leaders, and outages. The newest come first.')}
    <section class="card">
      ${shown(events, (answer) =>
        listing({
          columns: COLUMNS,
          rows: answer.Events.toReversed(),
          filter: { label: 'Find an event', text: (each) => each.Event },
          whenEmpty: 'Nothing has happened in the last day.',
        }),
      )}
    </section>`;
}
