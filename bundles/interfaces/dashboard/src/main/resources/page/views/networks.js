import { h } from '../dom.js';
import { activeTasks, filterInput, matchesFilter, networkLink, notFound, propertyList, stackLink, table, taskLink } from '../components.js';
import { serviceTable } from './services.js';

const describeOptions = network =>
  [network.ingress && 'ingress', network.attachable && 'attachable', network.internal && 'internal', network.encrypted && 'encrypted'].filter(Boolean).join(', ');

const attachedServices = (services, network) => services.filter(service => service.networks.includes(network.id));

export function networkList({ networks, services }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Networks'), filterInput('Filter by name, driver or subnet', filter)),
    table('Networks', [
      ['Network', networkLink],
      ['Driver', network => network.driver],
      ['Subnet', network => network.subnets.length > 0 && h('span', { class: 'code' }, network.subnets.join(', '))],
      ['Services', network => attachedServices(services, network).length, 'number'],
      ['Options', describeOptions, 'rest'],
    ], networks.filter(network => matchesFilter(filter, network.name, network.driver, network.subnets, describeOptions(network))),
    networks.length ? 'No networks match the filter.' : 'There are no networks.'),
  ];
}

export function networkDetail({ networks, services, tasks }, [name]) {
  const it = networks.find(network => network.name === name) ?? networks.find(network => network.id === name);
  if (!it) return notFound('network', name);
  const members = activeTasks(tasks).filter(task => task.attached[it.id]);
  return [
    h('header', { class: 'title' }, h('h1', null, it.name)),
    propertyList([
      ['Driver', it.driver],
      ['Subnet', h('span', { class: 'code' }, it.subnets.join(', '))],
      ['Options', describeOptions(it)],
      ['Stack', it.stack && stackLink(it.stack)],
      ['ID', h('span', { class: 'code' }, it.id)],
    ]),
    h('h2', null, 'Services'),
    serviceTable(attachedServices(services, it), 'No services are attached to this network.'),
    members.length > 0 && [h('h2', null, 'Addresses'),
      table('Addresses', [['Task', taskLink], ['Address', task => h('span', { class: 'code' }, task.attached[it.id].join(', ')), 'rest']], members, '')],
  ];
}
