// The data table: where the data of services is, and what an update, a drain and a node failure do.

import { commandOutput, parseRows } from './commands.js';
import { serviceLink, table } from './components.js';
import { h } from './dom.js';

/** The leader queries nodes for the table, so the interval is long. */
const REFRESH_INTERVAL = 30_000;

const COLUMNS = [
  ['Service', row => serviceLink({ name: row.Service })],
  ['Source', row => row.Source, 'rest'],
  ['Node', row => row.Node],
  ['Backup', row => row.Backup],
  ['Update', row => row.Update],
  ['Drain', row => row.Drain],
  ['Node failure', row => row.NodeFailure],
];

/** @param selection the arguments of "volume data" that select the services */
export function dataTable(services, ...selection) {
  const version = services.map(({ id, revision, tasks }) => [id, revision, ...new Set(tasks.filter(task => task.state === 'running').map(task => task.node?.id))]);
  return h('section', { key: 'data' },
    h('h2', null, 'Data'),
    commandOutput(`data ${version}`, ['volume', 'data', '--format', 'json', ...selection], out => {
      const rows = parseRows(out);
      const remedies = new Set(rows.filter(row => row.Remedy).map(row => `${row.Source}: ${row.Remedy}`));
      return [
        rows.length ? table('Data', COLUMNS.slice(selection.length > 1 ? 0 : 1), rows) : h('p', { class: 'muted' }, 'No mount holds data.'),
        [...remedies].map(text => h('p', { class: 'reason more' }, text)),
      ];
    }, () => REFRESH_INTERVAL));
}
