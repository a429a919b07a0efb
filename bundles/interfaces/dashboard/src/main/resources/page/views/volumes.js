import { h } from '../dom.js';
import { filterInput, matchesFilter, table } from '../components.js';
import { formatBytes, formatRelativeTime } from '../format.js';

function lastBackup({ backupAt, backupFailed }) {
  if (!backupAt) return backupFailed ? 'Failed' : '';
  return `${backupFailed ? 'Failed; last good ' : ''}${formatRelativeTime(backupAt)}`;
}

export function volumeList({ volumes }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Volumes'), filterInput('Filter by name, driver or node', filter)),
    volumeTable(volumes.filter(volume => matchesFilter(filter, volume.name, volume.driver, volume.nodes, volume.status)),
      volumes.length ? 'No volumes match the filter.' : 'There are no volumes.'),
  ];
}

export const volumeTable = (volumes, emptyText) =>
  table('Volumes', [
    ['Volume', volume => volume.name],
    ['Driver', volume => volume.driver],
    ['Nodes', volume => volume.nodes.join(', ')],
    ['Size', volume => (volume.size < 0 ? '' : formatBytes(volume.size)), 'number'],
    ['Last backup', lastBackup],
    ['Relocate', volume => volume.relocate],
    ['Status', volume => volume.status, 'rest'],
  ], volumes, emptyText);
