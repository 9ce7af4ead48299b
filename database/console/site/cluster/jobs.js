import { useState } from 'preact/hooks';
import { callAsOperator } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { count, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { bar, button, heading, shown, status } from '../ui/parts.js';
import { useAnswer } from './calls.js';

export default function Jobs() {
  const jobs = useAnswer('ListJobs');
  const [doomed, setDoomed] = useState(/** @type {Job | undefined} */ (undefined));
  /** @type {import('../ui/grid.js').Column<Job>[]} */
  const columns = [
    { title: 'Job', cell: (job) => `${job.Job} · ${words(job.Kind)}` },
    {
      title: 'Status',
      cell: (job) => [status(job.State), ' ', !job.Ended && button('Cancel…', () => setDoomed(job), { kind: 'link' })],
    },
    {
      title: 'Source and target',
      kind: 'text',
      cell: (job) =>
        html`${visible(job.Source)} → ${visible(job.Target)}<div class="muted">${visible(job.Detail, 1000)}</div>`,
    },
    {
      title: 'Items',
      kind: 'number',
      cell: ({ Items, Percent }) => [count(Items), Percent !== undefined && bar(Percent / 100, `${Percent} %`)],
    },
    { title: 'Start time', cell: (job) => time(job.Started) },
    { title: 'End time', cell: (job) => time(job.Ended) },
    { title: 'Account', cell: (job) => job.Account },
  ];
  return html`
    ${heading('Jobs', 'Restores, exports to S3 and imports from S3.')}
    <section class="card">
      ${shown(jobs, (answer) => listing({ columns, rows: answer.Jobs.toSorted((a, b) => b.Job - a.Job), isStacked: true, whenEmpty: 'There are no jobs.' }))}
    </section>
    ${
      doomed &&
      dialog({
        title: `Cancel job ${doomed.Job}`,
        content: html`<p>The job stops, and does not complete ${visible(doomed.Target)}.</p>`,
        verb: 'Cancel job',
        act: () => callAsOperator('CancelJob', { Job: doomed.Job }).then(jobs.reload),
        isDangerous: true,
        onClose: () => setDoomed(undefined),
      })
    }
  `;
}
