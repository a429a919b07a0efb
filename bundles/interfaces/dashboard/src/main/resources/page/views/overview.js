import { h } from '../dom.js';
import { describeCapacity, describeProgress, describeQuorum, findProblems, listReasons } from '../health.js';
import { activeTasks, nodeLink, nodeState, progressBar, relativeTime, serviceLink, statusBadge, statusIcon, taskGrid, withRelativeTimes } from '../components.js';
import { formatBytes, pluralize } from '../format.js';
import { inlineRow, sectionList, sectionsOf } from '../sections.js';
import { serviceTable } from './services.js';

const MAX_ITEMS = 8;

/** The summary and the node cards share this count, so that their numbers add up. */
const countRunning = tasks =>
  pluralize(tasks.filter(task => task.state === 'running' && task.wanted && task.node?.state === 'ready').length, 'running task');

export function overview(live) {
  const { swarm, nodes, services, tasks } = live;
  const problems = findProblems(live);
  const [hasQuorum, managerSummary] = describeQuorum(swarm);
  const converging = services.filter(service => service.phase === 'moving');
  const unassigned = activeTasks(tasks).filter(task => !task.node);
  const allSections = sectionsOf('overview');
  const sections = allSections?.map(section => withoutRowsOf(problems.slice(0, MAX_ITEMS), section));
  const headline = hasQuorum ? findHeadline(problems, sections) : ['bad', swarm.quorumLost ? 'Quorum lost' : 'No leader'];
  return [
    h('div', { class: `summary ${headline[0]}` },
      statusIcon(headline[0]),
      h('h1', null, headline[1]),
      h('p', null, managerSummary),
      h('p', { class: 'muted totals' },
        `${countRunning(tasks)} of ${pluralize(services.length, 'service')} on ${pluralize(nodes.length, 'node')}`),
      swarm.capacity && h('p', { class: 'muted capacity' }, describeCapacity(swarm.capacity))),
    problems.length > 0 && h('section', { key: 'problems', 'aria-labelledby': 'problems' },
      h('h2', { id: 'problems' }, 'Problems'),
      h('ul', { class: 'problems' }, problems.slice(0, MAX_ITEMS).map(problem => problemItem(problem, allSections))),
      problems.length > MAX_ITEMS && h('p', { class: 'muted' }, `And ${problems.length - MAX_ITEMS} more: `, h('a', { href: '/services?q=stuck' }, 'show stuck services'))),
    sectionList(sections),
    converging.length > 0 && h('section', { key: 'moving', 'aria-labelledby': 'moving' },
      h('h2', { id: 'moving' }, 'In progress'),
      h('ul', { class: 'problems' }, converging.slice(0, MAX_ITEMS).map(service =>
        h('li', { key: service.id }, statusIcon('moving'),
          h('div', null, h('p', null, h('strong', null, serviceLink(service)), ` ${describeProgress(service)}`, progressBar(service.done, service.total)),
            listReasons(service).slice(0, 1).map(reason => h('p', { class: 'reason' }, withRelativeTimes(reason)))))))),
    services.length > 0 && h('section', { key: 'services', 'aria-labelledby': 'services' },
      h('h2', { id: 'services' }, 'Services'),
      serviceTable([...services].sort((a, b) => !a.ports.length - !b.ports.length).slice(0, MAX_ITEMS), '', 'Updated'),
      services.length > MAX_ITEMS && h('p', { class: 'muted more' }, h('a', { href: '/services' }, pluralize(services.length - MAX_ITEMS, 'more service')))),
    h('section', { key: 'nodes', 'aria-labelledby': 'nodes' },
      h('h2', { id: 'nodes' }, 'Nodes'),
      services.length === 0 && h('p', { class: 'none' }, 'There are no services yet. Create a service: ', h('code', null, 'skep service create --name web --publish 80:80 IMAGE')),
      h('div', { class: 'nodes' },
        nodes.map(node => nodeCard(node)),
        unassigned.length > 0 && h('article', { key: 'none', class: 'node' },
          h('header', null, h('h3', null, 'Unassigned'), statusBadge(unassigned.some(task => task.stuck) ? 'bad' : 'moving', pluralize(unassigned.length, 'task'))),
          taskGrid(unassigned, 'Unassigned tasks')))),
    h('p', { key: 'legend', class: 'legend muted' }, 'Each block is a task: ',
      [['good', 'running'], ['moving', 'starting or stopping'], ['bad', 'failed or stuck'], ['idle', 'completed']].map(([kind, word]) => h('span', null, h('i', { class: `block ${kind}` }), word)),
      h('span', null, h('i', { class: 'block good odd' }), 'the shade alternates between services')),
  ];
}

/** The swarm counts as healthy only after every section has reported that it has no problem. */
function findHeadline(problems, sections) {
  const sentences = (sections ?? []).map(section => section.problem).filter(Boolean);
  if (problems.length) sentences.push(`The swarm has ${pluralize(problems.length, 'problem')}`);
  if (sentences.length) return ['bad', sentences.join('. ')];
  if (!sections) return ['idle', 'Checking the swarm…'];
  return sections.some(section => section.error) ? ['idle', 'The status is incomplete'] : ['good', 'The swarm is healthy'];
}

/** Returns the rows, such as alerts, in which a section reports a failure of the problem's node or service. */
function rowsOf({ node, service }, section) {
  const subject = node ? `nodes/${node.name}` : service && `services/${service}`;
  return section.problem ? section.rows.filter(row => row.cells[0]?.link.join('/') === subject) : [];
}

/** Each failure appears once: the problem shows these rows. */
function withoutRowsOf(problems, section) {
  const moved = problems.flatMap(problem => rowsOf(problem, section));
  const rows = section.rows.filter(row => !moved.includes(row));
  return { ...section, rows, problem: moved.length && !rows.length && !section.omittedRows ? '' : section.problem };
}

function problemItem(problem, sections = []) {
  const { key, node, service, summary, details, since } = problem;
  return h('li', { key }, statusIcon('bad'),
    h('div', null,
      h('p', null, node && ['Node ', h('strong', null, nodeLink(node)), ' '], service && [h('strong', null, serviceLink({ name: service })), ' '], summary, since > 0 && [' (detected ', relativeTime(since), ')']),
      details.slice(0, 3).map(line => h('p', { class: 'reason' }, withRelativeTimes(line))),
      details.length > 3 && h('p', { class: 'reason' }, `and ${pluralize(details.length - 3, 'more reason')}`),
      sections.map(section => rowsOf(problem, section).map(row => inlineRow(section, row)))));
}

function nodeCard(node) {
  const nodeTasks = activeTasks(node.tasks);
  const [kind, word] = nodeState(node);
  return h('article', { key: node.id, class: `node ${kind}` },
    h('header', null,
      h('h3', null, nodeLink(node)),
      node.manager && h('span', { class: 'role' }, node.manager === 'leader' ? 'Leader' : 'Manager'),
      kind !== 'good' && statusBadge(kind, word)),
    taskGrid(nodeTasks, `Tasks on ${node.name}`),
    h('footer', null, `${countRunning(nodeTasks)} · ${pluralize(node.cpus, 'CPU')} · ${formatBytes(node.memory)}`));
}
