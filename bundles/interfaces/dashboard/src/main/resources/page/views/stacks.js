import { h } from '../dom.js';
import { filterInput, matchesFilter, networkLink, notFound, relativeTime, serviceState, stackLink, statusBadge, table } from '../components.js';
import { pluralize } from '../format.js';
import { revisionList, rollbackButton } from '../revisions.js';
import { sectionList, sectionsOf } from '../sections.js';
import { serviceTable } from './services.js';
import { volumeTable } from './volumes.js';

/** A stack's status is the worst status of its services. */
function stackState({ services }) {
  const states = services.map(serviceState);
  return ['bad', 'moving', 'good'].map(kind => states.find(([each]) => each === kind)).find(Boolean) ?? ['idle', 'No services'];
}

export function stackList({ stacks }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Stacks'), filterInput('Filter by name or state', filter)),
    table('Stacks', [
      ['Stack', stack => stackLink(stack.name)],
      ['State', stack => statusBadge(...stackState(stack))],
      ['Services', stack => stack.services.length, 'number'],
      ['Networks', stack => stack.networks.length, 'number wide'],
      ['Updated', stack => relativeTime(Math.max(0, ...stack.services.map(service => service.updated))), 'wide rest'],
    ], stacks.filter(stack => matchesFilter(filter, stack.name, stackState(stack)[1])),
    stacks.length ? 'No stacks match the filter.' : ['There are no stacks yet. Deploy one with ', h('code', null, 'skep stack deploy -c compose.yml NAME'), '.']),
  ];
}

export function stackDetail({ stacks, volumes }, [name]) {
  const it = stacks.find(stack => stack.name === name);
  if (!it) return notFound('stack', name);
  const ownVolumes = volumes.filter(volume => volume.stack === name);
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(...stackState(it)), h('div', { class: 'buttons' }, rollbackButton('stack', name))),
    h('h2', null, pluralize(it.services.length, 'service')),
    serviceTable(it.services, 'This stack has no services.', 'Stack'),
    sectionList(sectionsOf('stack', name)),
    ownVolumes.length > 0 && [h('h2', null, 'Volumes'), volumeTable(ownVolumes)],
    it.networks.length > 0 && [h('h2', null, 'Networks'), h('ul', { class: 'plain' }, it.networks.map(network => h('li', { key: network.id }, networkLink(network))))],
    h('h2', { key: 'history' }, 'History'),
    revisionList('stack', name, it.services.map(service => `${service.id} ${service.revision} ${service.phase}`).join()),
  ];
}
