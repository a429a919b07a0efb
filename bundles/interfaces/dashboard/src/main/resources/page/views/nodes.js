import { commandButton } from '../actions.js';
import { h } from '../dom.js';
import { activeTasks, filterInput, matchesFilter, nodeLink, nodeState, notFound, propertyList, statusBadge, table, taskTable, withRelativeTimes } from '../components.js';
import { capitalize, formatBytes } from '../format.js';
import { sectionList, sectionsOf } from '../sections.js';

const roleLabel = node => (node.manager ? (node.manager === 'leader' ? 'Leader' : 'Manager') : 'Worker');

export function nodeList({ nodes }, _, query) {
  const filter = query.get('q') ?? '';
  return [
    h('header', { class: 'title' }, h('h1', null, 'Nodes'), filterInput('Filter by name, role, state or label', filter)),
    table('Nodes', [
      ['Node', nodeLink],
      ['State', node => statusBadge(...nodeState(node))],
      ['Role', roleLabel],
      ['Tasks', node => activeTasks(node.tasks).length, 'number'],
      ['CPUs', node => node.cpus, 'number wide'],
      ['Memory', node => formatBytes(node.memory), 'number wide'],
      ['Address', node => h('span', { class: 'code' }, node.address), 'wide'],
      ['Version', node => node.version, 'wide'],
    ], nodes.filter(node => matchesFilter(filter, node.name, roleLabel(node), nodeState(node)[1], node.labels)), 'No nodes match the filter.'),
  ];
}

export function nodeDetail({ nodes }, [name]) {
  const it = nodes.find(node => node.name === name) ?? nodes.find(node => node.id === name);
  if (!it) return notFound('node', name);
  const nodeTasks = activeTasks(it.tasks);
  const availabilityButton = (label, value, description) => it.availability !== value && commandButton(label, {
    title: `${label} ${it.name}?`, role: 'admin',
    fields: () => h('p', null, description),
    args: () => ['node', 'update', '--availability', value, it.reference],
  });
  const roleButton = (label, description) => commandButton(label, {
    title: `${label} ${it.name}?`, role: 'admin',
    fields: () => h('p', null, description),
    args: () => ['node', label.toLowerCase(), it.reference],
  });
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(...nodeState(it)),
      h('div', { class: 'buttons' },
        availabilityButton('Activate', 'active', 'The node accepts new tasks again. Tasks on other nodes are not moved back.'),
        availabilityButton('Pause', 'pause', 'Existing tasks keep running, but no new tasks are scheduled on the node.'),
        availabilityButton('Drain', 'drain', 'Tasks on this node are stopped and rescheduled on other nodes.'),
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
    it.message && h('div', { class: 'notice bad' }, h('p', null, withRelativeTimes(it.message))),
    it.problem && h('div', { class: 'notice bad' }, h('p', null, `The node cannot start tasks: ${it.problem}`)),
    it.lacks.length > 0 && h('div', { class: 'notice' }, it.lacks.map(line => h('p', null, withRelativeTimes(line)))),
    sectionList(sectionsOf('node', it.id)),
    h('h2', { key: 'tasks' }, 'Tasks'),
    taskTable(`Tasks on ${it.name}`, nodeTasks, 'No tasks on this node.', { without: ['Node'] }),
  ];
}
