import { h } from '../dom.js';
import { filterInput, imageLabel, matchesFilter, progressBar, relativeTime, serviceLink, stackLink, statusBadge, table } from '../components.js';
import { portLinks } from '../ports.js';

const columns = [
  ['Service', serviceLink],
  ['State', service => statusBadge(service.status)],
  ['Tasks', progressBar],
  ['Image', service => imageLabel(service.image)],
  ['Addresses', service => service.ports.length > 0 && portLinks(service)],
  ['Stack', service => service.stack && stackLink(service.stack)],
  ['Updated', service => relativeTime(service.updated)],
];

/** @param omittedColumn the heading of a column that would have the same value in every row */
export const serviceTable = (services, emptyText, omittedColumn) => table('Services', columns.filter(([heading]) => heading !== omittedColumn), services, emptyText);

export function serviceList({ services }, _, query) {
  const filter = query.get('q') ?? '';
  const matching = services.filter(service => matchesFilter(filter, service.name, service.image, service.stack, service.status.label, service.mode));
  return [
    h('header', { class: 'title' }, h('h1', null, 'Services'), filterInput('Filter by name, image, stack or state', filter)),
    serviceTable(matching, services.length ? 'No services match the filter.' : ['There are no services yet. Create one with ', h('code', null, 'skep service create IMAGE'), '.']),
  ];
}
