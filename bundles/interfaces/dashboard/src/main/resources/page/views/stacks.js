import { dataTable } from '../data.js';
import { deployButton } from '../deploy.js';
import { h } from '../dom.js';
import { filterInput, matchesFilter, networkLink, notFound, relativeTime, stackLink, statusBadge, table } from '../components.js';
import { pluralize } from '../format.js';
import { revisionList, rollbackButton } from '../revisions.js';
import { sectionList, sectionsOf } from '../sections.js';
import { serviceTable } from './services.js';
import { volumeTable } from './volumes.js';

export function stackList({ stacks }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Stacks'), filterInput('Filter by name or state', filter), deployButton('Deploy a stack')),
    table('Stacks', [
      ['Stack', stack => stackLink(stack.name)],
      ['State', stack => statusBadge(stack.status)],
      ['Services', stack => stack.services.length, 'number'],
      ['Networks', stack => stack.networks.length, 'number'],
      ['Updated', stack => relativeTime(Math.max(0, ...stack.services.map(service => service.updated))), 'rest'],
    ], stacks.filter(stack => matchesFilter(filter, stack.name, stack.status.label)),
    stacks.length ? 'No stacks match the filter.' : 'There are no stacks yet.'),
  ];
}

export function stackDetail({ stacks, volumes }, [name]) {
  const it = stacks.find(stack => stack.name === name);
  if (!it) return notFound('stack', name);
  const ownVolumes = volumes.filter(volume => volume.stack === name);
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(it.status), h('div', { class: 'buttons' }, deployButton('Deploy', name), rollbackButton('stack', name))),
    h('h2', null, pluralize(it.services.length, 'service')),
    serviceTable(it.services, 'This stack has no services.', 'Stack'),
    sectionList(sectionsOf('stack', name)),
    it.services.length > 0 && dataTable(it.services, '--stack', name),
    ownVolumes.length > 0 && [h('h2', null, 'Volumes'), volumeTable(ownVolumes)],
    it.networks.length > 0 && [h('h2', null, 'Networks'), h('ul', { class: 'plain' }, it.networks.map(network => h('li', { key: network.id }, networkLink(network))))],
    h('h2', { key: 'history' }, 'History'),
    revisionList('stack', name, it.services.map(service => `${service.id} ${service.revision} ${service.status.kind}`).join()),
  ];
}
