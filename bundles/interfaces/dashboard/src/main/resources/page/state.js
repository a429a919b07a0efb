// The browser's copy of the cluster state. One event stream delivers the full state and then deltas.

/** Prefixes a path with the path of the session cookie. */
export const sessionUrl = path => (localStorage.getItem('skep.place') ?? '') + path;

/** Longer than the server's heartbeat interval. */
const IDLE_TIMEOUT = 25_000;

const emptyState = () => ({ me: {}, swarm: {}, nodes: {}, services: {}, tasks: {}, networks: {}, volumes: {}, events: {} });

const compareNames = new Intl.Collator('en', { numeric: true }).compare;

export const live = {
  ...buildIndex(emptyState()),
  /** 'connecting', 'connected', 'lost' or 'signedOut'. */
  connection: 'connecting',
  /** The time of the last message from the server. */
  lastUpdate: 0,
};

let state = emptyState();
let source;
let openedAt = 0;
let onChange = () => {};

/** @param listener called after each change */
export function subscribe(listener) {
  onChange = listener;
  connect();
  // A hidden tab closes its stream, so that it causes no load.
  document.addEventListener('visibilitychange', () => (document.hidden ? source?.close() : connect()));
  setInterval(() => {
    if (!document.hidden && live.connection === 'connected' && Date.now() - Math.max(live.lastUpdate, openedAt) > IDLE_TIMEOUT) onDisconnect();
  }, 5_000);
}

function connect() {
  source?.close();
  openedAt = Date.now();
  source = new EventSource(sessionUrl('/live'));
  source.addEventListener('state', event => {
    state = emptyState();
    applyDelta(event);
  });
  source.addEventListener('change', applyDelta);
  source.addEventListener('beat', () => {
    live.lastUpdate = Date.now();
  });
  source.onerror = onDisconnect;
}

async function onDisconnect() {
  const failedSource = source;
  const response = await fetch(sessionUrl('/me')).catch(() => null);
  if (failedSource !== source) return;
  live.connection = response?.status === 401 ? 'signedOut' : 'lost';
  onChange();
  // EventSource reconnects automatically unless the server rejected the request.
  if (live.connection === 'lost' && failedSource.readyState !== EventSource.CONNECTING) setTimeout(() => failedSource === source && connect(), 3_000);
}

function applyDelta(event) {
  const delta = JSON.parse(event.data);
  for (const [section, values] of Object.entries(delta.set ?? {})) {
    state[section] = { ...state[section], ...values };
  }
  for (const [section, keys] of Object.entries(delta.gone ?? {})) {
    for (const key of keys) delete state[section][key];
  }
  Object.assign(live, buildIndex(state), { connection: 'connected', lastUpdate: Date.now() });
  onChange();
}

/** Converts the raw state to sorted lists, and links tasks, nodes, services and stacks. */
function buildIndex({ me, swarm, nodes, services, tasks, networks, volumes, events }) {
  const list = objects => Object.entries(objects).map(([id, object]) => ({ id, ...object }));
  const byName = (a, b) => compareNames(a.name, b.name) || (a.id < b.id ? -1 : 1);
  const all = {
    me,
    swarm,
    nodes: list(nodes).sort(byName),
    services: list(services).sort(byName),
    networks: list(networks).sort(byName),
    volumes: list(volumes).sort(byName),
    events: Object.entries(events)
      .map(([number, event]) => ({ number: Number(number), ...event }))
      .sort((a, b) => b.number - a.number),
  };
  // Hostnames need not be unique. Refer to such nodes by ID.
  const nameCounts = new Map();
  for (const { name } of all.nodes) nameCounts.set(name, (nameCounts.get(name) ?? 0) + 1);
  for (const each of all.nodes) each.reference = nameCounts.get(each.name) > 1 ? each.id : each.name;
  const nodesById = new Map(all.nodes.map(each => [each.id, Object.assign(each, { tasks: [] })]));
  const servicesById = new Map(all.services.map(each => [each.id, Object.assign(each, { tasks: [] })]));
  all.tasks = list(tasks).map(task => ({
    ...task,
    node: nodesById.get(task.node),
    service: servicesById.get(task.service),
    name: `${task.of}.${task.slot || nodesById.get(task.node)?.name || task.node || 0}${task.canary ? ' (canary)' : ''}`,
  }));
  // Within a slot, the newest task comes first.
  all.tasks.sort((a, b) => compareNames(a.name, b.name) || b.created - a.created);
  for (const task of all.tasks) {
    task.node?.tasks.push(task);
    task.service?.tasks.push(task);
  }
  const stacks = new Map();
  for (const member of [...all.services, ...all.networks]) {
    if (!member.stack) continue;
    const stack = stacks.get(member.stack) ?? { name: member.stack, services: [], networks: [] };
    stacks.set(member.stack, stack);
    (member.tasks ? stack.services : stack.networks).push(member);
  }
  all.stacks = [...stacks.values()].sort((a, b) => compareNames(a.name, b.name));
  return all;
}
