import { h } from '../dom.js';
import { activeTasks, currentStatus, emptyList, nodeLink, noTasks, relativeTime, serviceLink, statusBadge, statusDetails, statusIcon, taskGrid } from '../components.js';
import { formatBytes, pluralize } from '../format.js';
import { inlineRow, sectionList, sectionsOf } from '../sections.js';
import { live } from '../state.js';
import { roleLabel } from './nodes.js';
import { serviceTable } from './services.js';

const MAX_ITEMS = 8;

const describeCapacity = ({ used, limit }) =>
  `Manager capacity: ${formatBytes(used)} of ${formatBytes(limit)} used (${Math.floor((100 * used) / Math.max(limit, 1))}%)`;

export function overview({ swarm, nodes, services, tasks, outdated }, _, query) {
  const problems = query.has('all') ? swarm.problems : swarm.problems.slice(0, MAX_ITEMS);
  const inProgress = [...nodes, ...services].filter(each => each.status.kind === 'moving');
  const unassigned = activeTasks(tasks).filter(task => !task.node);
  const allSections = sectionsOf('overview');
  const sections = allSections?.map(section => withoutRowsOf(problems, section));
  const headline = outdated ? { kind: 'bad', label: outdated } : findHeadline(swarm.status, allSections);
  const running = nodes.reduce((sum, node) => sum + (Number(node.running) || 0), 0);
  return [
    h('div', { class: `summary ${headline.kind}` },
      statusIcon(headline.kind),
      h('h1', null, headline.label),
      !outdated && h('p', null, swarm.managerSummary),
      !outdated && h('p', { class: 'muted totals' }, `${pluralize(running, 'running task')} of ${pluralize(services.length, 'service')} on ${pluralize(nodes.length, 'node')}`),
      swarm.capacity && h('p', { class: 'muted capacity' }, describeCapacity(swarm.capacity))),
    problems.length > 0 && h('section', { key: 'problems', 'aria-labelledby': 'problems' },
      h('h2', { id: 'problems' }, 'Problems'),
      h('ul', { class: 'problems' }, problems.map(problem => problemItem(problem, allSections))),
      swarm.problems.length > problems.length && h('p', { class: 'more' }, h('a', { href: '?all' }, pluralize(swarm.problems.length - problems.length, 'more problem')))),
    sectionList(sections),
    inProgress.length > 0 && h('section', { key: 'moving', 'aria-labelledby': 'moving' },
      h('h2', { id: 'moving' }, 'In progress'),
      h('ul', { class: 'problems' }, inProgress.slice(0, MAX_ITEMS).map(each =>
        h('li', { key: each.id }, statusIcon('moving'),
          h('div', null,
            h('p', null, each.availability ? ['Node ', h('strong', null, nodeLink(each))] : h('strong', null, serviceLink(each)), `: ${each.status.label.toLowerCase()}`),
            statusDetails(each.status))))),
      inProgress.length > MAX_ITEMS && h('p', { class: 'muted more' }, `And ${inProgress.length - MAX_ITEMS} more.`)),
    services.length > 0 && h('section', { key: 'services', 'aria-labelledby': 'services' },
      h('h2', { id: 'services' }, 'Services'),
      serviceTable([...services].sort((a, b) => !a.ports.length - !b.ports.length).slice(0, MAX_ITEMS), '', 'Updated'),
      services.length > MAX_ITEMS && h('p', { class: 'muted more' }, h('a', { href: '/services' }, pluralize(services.length - MAX_ITEMS, 'more service')))),
    h('section', { key: 'nodes', 'aria-labelledby': 'nodes' },
      h('h2', { id: 'nodes' }, 'Nodes'),
      services.length === 0 && emptyList(['There are no services yet. ', h('a', { href: '/stacks' }, 'Deploy a stack'), ', or run ', h('code', null, 'skep service create --name web --publish 80:80 IMAGE')]),
      swarm.omittedTasks > 0 && h('p', { class: 'muted' }, noTasks()),
      h('div', { class: 'nodes' },
        nodes.map(node => nodeCard(node)),
        unassigned.length > 0 && h('article', { key: 'none', class: 'node' },
          h('header', null, h('h3', null, 'Unassigned'), h('span', { class: 'role' }, pluralize(unassigned.length, 'task'))),
          taskGrid(unassigned, 'Unassigned tasks')))),
    h('p', { key: 'legend', class: 'legend muted' }, 'Each block is a task: ',
      [['good', 'running'], ['moving', 'starting or stopping'], ['bad', 'failed or stuck'], ['idle', 'completed']].map(([kind, word]) => h('span', null, h('i', { class: `block ${kind}` }), word)),
      h('span', null, h('i', { class: 'block good odd' }), 'the shade alternates between services')),
  ];
}

/** As in "overview", the problems of sections count only if the swarm has no others, because alerts mostly repeat those. */
function findHeadline(status, sections) {
  if (status.kind !== 'good') return status;
  if (!sections) return { kind: 'idle', label: 'Checking the swarm…' };
  const sentences = sections.map(section => section.problem).filter(Boolean);
  if (sentences.length) return { kind: 'bad', label: sentences.join('. ') };
  return sections.some(section => section.error) ? { kind: 'idle', label: 'The status is incomplete' } : status;
}

/** Returns the rows, such as alerts, in which a section reports a failure of the problem's node or service. */
function rowsOf({ node, service }, section) {
  const subject = node ? `nodes/${node.name}` : service && `services/${service}`;
  return section.problem ? section.rows.filter(row => row.cells[0]?.link.join('/') === subject) : [];
}

/** Each failure appears once: the problem shows these rows. */
function withoutRowsOf(problems, section) {
  const moved = problems.flatMap(problem => rowsOf(problem, section));
  return { ...section, rows: section.rows.filter(row => !moved.includes(row)) };
}

function problemItem(problem, sections = []) {
  const { key, node, service, summary, since } = problem;
  return h('li', { key }, statusIcon('bad'),
    h('div', null,
      h('p', null, node && ['Node ', h('strong', null, nodeLink(node)), ' '], service && [h('strong', null, serviceLink({ name: service })), ' '], summary, since > 0 && [' (detected ', relativeTime(since), ')']),
      statusDetails(problem),
      sections.map(section => rowsOf(problem, section).map(row => inlineRow(section, row)))));
}

function nodeCard(node) {
  const { kind } = currentStatus(node.status);
  const running = live.outdated || node.running === 'unknown' ? 'Tasks unknown' : pluralize(Number(node.running), 'running task');
  return h('article', { key: node.id, class: `node ${kind}` },
    h('header', null,
      h('h3', null, nodeLink(node)),
      node.manager && h('span', { class: 'role' }, roleLabel(node)),
      kind !== 'good' && statusBadge(node.status)),
    taskGrid(activeTasks(node.tasks), `Tasks on ${node.name}`),
    h('footer', null, `${running} · ${pluralize(node.cpus, 'CPU')} · ${formatBytes(node.memory)}`));
}
