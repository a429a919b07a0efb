import { checkbox, commandButton } from '../actions.js';
import { quote } from '../commands.js';
import { h } from '../dom.js';
import { activeTasks, filterInput, matchesFilter, nodeLink, notFound, propertyList, statusBadge, statusNotice, table, taskTable, withRelativeTimes } from '../components.js';
import { capitalize, formatBytes } from '../format.js';
import { sectionList, sectionsOf } from '../sections.js';
import { live } from '../state.js';

const ROLE_LABELS = { '': 'Worker', leader: 'Leader', unreachable: 'Manager, unreachable' };

/** The leader in old data may have failed. */
export const roleLabel = ({ manager }) => (manager && live.outdated ? 'Manager' : (ROLE_LABELS[manager] ?? 'Manager'));

export function nodeList({ nodes }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Nodes'), filterInput('Filter by name, role, state or label', filter)),
    table('Nodes', [
      ['Node', nodeLink],
      ['State', node => statusBadge(node.status)],
      ['Role', roleLabel],
      ['Running tasks', node => node.running, 'number'],
      ['CPUs', node => node.cpus, 'number'],
      ['Memory', node => formatBytes(node.memory), 'number'],
      ['Address', node => h('span', { class: 'code' }, node.address)],
      ['Version', node => node.version],
    ], nodes.filter(node => matchesFilter(filter, node.name, roleLabel(node), node.status.label, node.labels)), 'No nodes match the filter.'),
  ];
}

export function nodeDetail({ nodes }, [name]) {
  const it = nodes.find(node => node.name === name) ?? nodes.find(node => node.id === name);
  if (!it) return notFound('node', name);
  const nodeTasks = activeTasks(it.tasks);
  const button = (label, description, ...words) => commandButton(label, {
    title: `${label} ${it.name}?`, role: 'admin',
    fields: () => h('p', null, description),
    line: () => quote('node', ...words, it.reference),
  });
  const availabilityButton = (label, value, description) => it.availability !== value && button(label, description, 'update', '--availability', value);
  const roleButton = (label, description) => button(label, description, label.toLowerCase());
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(it.status),
      h('div', { class: 'buttons' },
        availabilityButton('Activate', 'active', 'The node accepts new tasks again. Tasks on other nodes are not moved back.'),
        availabilityButton('Pause', 'pause', 'Existing tasks keep running, but no new tasks are scheduled on the node.'),
        (it.availability !== 'drain' || it.status.kind !== 'idle') && drainButton(it),
        it.desiredManager
          ? roleButton('Demote', 'The node becomes a worker, and its dashboard no longer shows the swarm. Its tasks keep running.')
          : roleButton('Promote', 'The node becomes a manager, and stores the state and the secrets of the swarm. Its tasks keep running.'))),
    propertyList([
      ['Role', roleLabel(it)],
      ['Availability', capitalize(it.availability)],
      ['Address', h('span', { class: 'code' }, it.address)],
      ['Platform', it.platform],
      ['CPUs', String(it.cpus)],
      ['Memory', formatBytes(it.memory)],
      ['Version', it.version],
      ['Labels', it.labels.join(', ')],
      ['ID', h('span', { class: 'code' }, it.id)],
    ]),
    statusNotice(it.status),
    it.lacks.length > 0 && h('div', { class: 'notice' }, it.lacks.map(line => h('p', null, withRelativeTimes(line)))),
    sectionList(sectionsOf('node', it.id)),
    h('h2', { key: 'tasks' }, 'Tasks'),
    taskTable(`Tasks on ${it.name}`, nodeTasks, 'No tasks on this node.', { without: ['Node'] }),
  ];
}

const drainButton = ({ name, reference, availability }) =>
  commandButton(availability === 'drain' ? 'Drain again' : 'Drain', {
    title: `Drain ${name}?`, role: 'admin', submitLabel: 'Drain',
    fields: ({ force }) => [
      h('p', null, force ? 'All tasks stop at once, so the plan below does not apply. Tasks whose data cannot move wait for this node.' : 'The node gets no new tasks, and its tasks leave as the plan below shows.'),
      checkbox('Stop the tasks at once (--force)', 'force'),
    ],
    preview: () => quote('node', 'drain', '--dry-run', reference),
    line: ({ force }) => quote('node', 'drain', ...(force ? ['--force'] : []), reference),
  });
