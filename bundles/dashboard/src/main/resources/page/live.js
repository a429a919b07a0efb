// The state of the swarm, as this page has it: one stream brings all of it first, and then what changes.

/** Below the path of this browser's cookie. */
export const at = path => (localStorage.getItem('skep.place') ?? '') + path;

/** Longer than the server is ever silent. */
const SILENCE = 25_000;

const empty = () => ({ me: {}, swarm: {}, nodes: {}, services: {}, tasks: {}, networks: {}, events: {} });

const order = new Intl.Collator('en', { numeric: true }).compare;

export const live = {
  ...index(empty()),
  /** 'new', 'on', 'lost' or 'out': not signed in. */
  contact: 'new',
  /** When something last came. */
  seen: 0,
};

let state = empty();
let source;
let opened = 0;
let changed = () => {};

/** @param told called after each change */
export function follow(told) {
  changed = told;
  open();
  // A page that nobody looks at costs nobody anything.
  document.addEventListener('visibilitychange', () => (document.hidden ? source?.close() : open()));
  setInterval(() => {
    if (!document.hidden && live.contact === 'on' && Date.now() - Math.max(live.seen, opened) > SILENCE) lost();
  }, 5_000);
}

function open() {
  source?.close();
  opened = Date.now();
  source = new EventSource(at('/live'));
  source.addEventListener('state', event => {
    state = empty();
    take(event);
  });
  source.addEventListener('change', take);
  source.addEventListener('beat', () => {
    live.seen = Date.now();
  });
  source.onerror = lost;
}

async function lost() {
  const mine = source;
  const answer = await fetch(at('/me')).catch(() => null);
  if (mine !== source) return;
  live.contact = answer?.status === 401 ? 'out' : 'lost';
  changed();
  // The browser tries again by itself unless it was refused.
  if (live.contact === 'lost' && mine.readyState !== EventSource.CONNECTING) setTimeout(() => mine === source && open(), 3_000);
}

function take(event) {
  const news = JSON.parse(event.data);
  for (const [section, values] of Object.entries(news.set ?? {})) {
    state[section] = { ...state[section], ...values };
  }
  for (const [section, keys] of Object.entries(news.gone ?? {})) {
    for (const key of keys) delete state[section][key];
  }
  Object.assign(live, index(state), { contact: 'on', seen: Date.now() });
  changed();
}

/** The same, sorted and with what belongs together tied. */
function index({ me, swarm, nodes, services, tasks, networks, events }) {
  const list = objects => Object.entries(objects).map(([id, object]) => ({ id, ...object }));
  const byName = (a, b) => order(a.name, b.name) || (a.id < b.id ? -1 : 1);
  const all = {
    me,
    swarm,
    nodes: list(nodes).sort(byName),
    services: list(services).sort(byName),
    networks: list(networks).sort(byName),
    events: Object.entries(events)
      .map(([number, event]) => ({ number: Number(number), ...event }))
      .sort((a, b) => b.number - a.number),
  };
  // Hosts may share a name: then only the ID says which one is meant.
  const named = new Map();
  for (const { name } of all.nodes) named.set(name, (named.get(name) ?? 0) + 1);
  for (const each of all.nodes) each.reference = named.get(each.name) > 1 ? each.id : each.name;
  const node = new Map(all.nodes.map(each => [each.id, Object.assign(each, { tasks: [] })]));
  const service = new Map(all.services.map(each => [each.id, Object.assign(each, { tasks: [] })]));
  all.tasks = list(tasks).map(task => ({
    ...task,
    node: node.get(task.node),
    service: service.get(task.service),
    name: `${task.of}.${task.slot || node.get(task.node)?.name || task.node || 0}`,
  }));
  // The newest of a place first.
  all.tasks.sort((a, b) => order(a.name, b.name) || b.created - a.created);
  for (const task of all.tasks) {
    task.node?.tasks.push(task);
    task.service?.tasks.push(task);
  }
  const stacks = new Map();
  for (const part of [...all.services, ...all.networks]) {
    if (!part.stack) continue;
    const stack = stacks.get(part.stack) ?? { name: part.stack, services: [], networks: [] };
    stacks.set(part.stack, stack);
    (part.tasks ? stack.services : stack.networks).push(part);
  }
  all.stacks = [...stacks.values()].sort((a, b) => order(a.name, b.name));
  return all;
}
