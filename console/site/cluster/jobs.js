import { useState } from 'preact/hooks';
import { callAsOperator } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { count, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { bar, heading, shown, status } from '../ui/parts.js';
import { useAnswer } from './calls.js';

export default function Jobs() {
  const jobs = useAnswer('ListJobs');
  const [doomed, setDoomed] = useState(/** @type {Job | undefined} */ (undefined));
  /** @type {import('../ui/grid.js').Column<Job>[]} */
  const columns = [
    { title: 'Job', cell: (job) => `${job.Job} · ${words(job.Kind)}` },
    { title: 'Account', cell: (job) => job.Account },
    {
      title: 'From, to',
      kind: 'text',
      cell: (job) =>
        html`${visible(job.Source)} → ${visible(job.Target)}<div class="muted">${visible(job.Detail, 1000)}</div>`,
    },
    { title: 'State', cell: (job) => status(job.State) },
    {
      title: 'Items',
      kind: 'number',
      cell: ({ Items, Percent }) => [count(Items), Percent !== undefined && bar(Percent / 100, `${Percent} %`)],
    },
    { title: 'Started', cell: (job) => time(job.Started) },
    {
      title: 'Ended',
      cell: (job) =>
        job.Ended
          ? time(job.Ended)
          : html`<button type="button" class="link" onClick=${() => setDoomed(job)}>Cancel…</button>`,
    },
  ];
  return html`
    ${heading('Jobs', 'Restores, and exports and imports through buckets.')}
    <section class="card">
      ${shown(jobs, (answer) => listing({ columns, rows: answer.Jobs.toSorted((a, b) => b.Job - a.Job), whenEmpty: 'There are no jobs.' }))}
    </section>
    ${
      doomed &&
      dialog({
        title: `Cancel job ${doomed.Job}`,
        content: html`<p>The job ends without finishing ${visible(doomed.Target)}.</p>`,
        verb: 'End the job',
        act: () => callAsOperator('CancelJob', { Job: doomed.Job }).then(jobs.reload),
        isDangerous: true,
        onClose: () => setDoomed(undefined),
      })
    }
  `;
}
