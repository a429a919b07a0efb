import { h } from '../dom.js';
import { managers, reasons, standing, troubles } from '../health.js';
import { blocks, current, nodeLink, nodeState, sentence, serviceLink, shape, share, state, when } from '../parts.js';
import { bytes, count } from '../words.js';

const MOST = 8;

/** The header and the nodes count in the same way, so that their numbers add up. */
const running = tasks =>
  count(tasks.filter(task => task.state === 'running' && task.wanted && task.node?.state === 'ready').length, 'running task');

export function overview(live) {
  const { swarm, nodes, services, tasks } = live;
  const wrong = troubles(live);
  const [decides, council] = managers(swarm);
  const moving = services.filter(service => service.phase === 'moving');
  const homeless = current(tasks).filter(task => !task.node);
  const verdict = !decides
    ? ['bad', 'The swarm cannot decide']
    : wrong.length ? ['bad', `The swarm works, but ${count(wrong.length, 'thing')} ${wrong.length === 1 ? 'is' : 'are'} wrong`] : ['good', 'The swarm is healthy'];
  return [
    h('div', { class: `verdict ${verdict[0]}` },
      shape(verdict[0]),
      h('h1', null, verdict[1]),
      h('p', null, council),
      h('p', { class: 'quiet sums' },
        `${running(tasks)} of ${count(services.length, 'service')} on ${count(nodes.length, 'node')}`)),
    wrong.length > 0 && h('section', { key: 'wrong', 'aria-labelledby': 'wrong' },
      h('h2', { id: 'wrong' }, 'Wrong now'),
      h('ul', { class: 'troubles' }, wrong.slice(0, MOST).map(trouble)),
      wrong.length > MOST && h('p', { class: 'quiet' }, `And ${wrong.length - MOST} more: `, h('a', { href: '/services?q=needs+help' }, 'services that need help'))),
    moving.length > 0 && h('section', { key: 'moving', 'aria-labelledby': 'moving' },
      h('h2', { id: 'moving' }, 'Changing now'),
      h('ul', { class: 'troubles' }, moving.slice(0, MOST).map(service =>
        h('li', { key: service.id }, shape('moving'),
          h('div', null, h('p', null, h('strong', null, serviceLink(service)), ` ${standing(service)}`, share(service.done, service.total)),
            reasons(service).slice(0, 1).map(why => h('p', { class: 'why' }, sentence(why)))))))),
    h('section', { key: 'nodes', 'aria-labelledby': 'nodes' },
      h('h2', { id: 'nodes' }, 'Nodes'),
      services.length === 0 && h('p', { class: 'none' }, 'Nothing runs here yet. Create a service: ', h('code', null, 'skep service create --name web --publish 80:80 IMAGE')),
      h('div', { class: 'nodes' },
        nodes.map(node => panel(node)),
        homeless.length > 0 && h('article', { key: 'none', class: 'node' },
          h('header', null, h('h3', null, 'No node yet'), state(homeless.some(task => task.stuck) ? 'bad' : 'moving', count(homeless.length, 'task'))),
          blocks(homeless, 'Tasks without a node')))),
    h('p', { key: 'legend', class: 'legend quiet' }, 'Each block is a task: ',
      [['good', 'running'], ['moving', 'starting or stopping'], ['bad', 'failed or stuck'], ['idle', 'completed']].map(([kind, word]) => h('span', null, h('i', { class: `block ${kind}` }), word)),
      h('span', null, h('i', { class: 'block good odd' }), 'the shade alternates between services')),
  ];
}

function trouble({ key, node, service, what, why, since }) {
  return h('li', { key }, shape('bad'),
    h('div', null,
      h('p', null, node && ['Node ', h('strong', null, nodeLink(node)), ' '], service && [h('strong', null, serviceLink({ name: service })), ' '], what, since > 0 && [' (detected ', when(since), ')']),
      why.slice(0, 3).map(line => h('p', { class: 'why' }, sentence(line))),
      why.length > 3 && h('p', { class: 'why' }, `and ${count(why.length - 3, 'more reason')}`)));
}

function panel(node) {
  const here = current(node.tasks);
  const [kind, word] = nodeState(node);
  return h('article', { key: node.id, class: `node ${kind}` },
    h('header', null,
      h('h3', null, nodeLink(node)),
      node.manager && h('span', { class: 'role' }, node.manager === 'leader' ? 'Leader' : 'Manager'),
      kind !== 'good' && state(kind, word)),
    blocks(here, `Tasks on ${node.name}`),
    h('footer', null, `${running(here)} · ${count(node.cpus, 'CPU')} · ${bytes(node.memory)}`));
}
