// The browser's copy of the cluster state. One stream delivers the full state and then deltas.

import { openStream } from './stream.js';

/** The server reads the swarm at least every five seconds. */
const MAX_AGE = 12_000;

const emptyState = () => ({ me: {}, read: {}, swarm: {}, nodes: {}, services: {}, stacks: {}, tasks: {}, networks: {}, volumes: {}, events: {} });

const compareNames = new Intl.Collator('en', { numeric: true }).compare;

export const live = {
  ...buildIndex(emptyState()),
  me: {},
  /** 'connecting', 'connected', 'lost' or 'signedOut'. */
  connection: 'connecting',
  /** When the server last read the objects, by the browser's clock; 0 if the objects are unknown. */
  readAt: 0,
  /** Why the objects may be old; empty if they are current. */
  outdated: '',
};

let state = emptyState();
let clockOffset = 0;
let closeStream;

export const serverTime = () => Date.now() + clockOffset;

const redraw = () => dispatchEvent(new Event('redraw'));

/** Connects with the current session. Each change causes a "redraw" event. */
export function connect() {
  closeStream?.();
  closeStream = openStream('/live', applyDelta, onFailure);
}

function onFailure(connection) {
  if (connection === live.connection) return;
  if (connection === 'signedOut') Object.assign(live, buildIndex(emptyState()), { me: {}, readAt: 0 });
  live.connection = connection;
  updateOutdated();
  redraw();
}

function applyDelta({ set = {}, gone = {} }, isFirst) {
  if (isFirst) state = emptyState();
  for (const [section, values] of Object.entries(set)) {
    state[section] = { ...state[section], ...values };
  }
  for (const [section, keys] of Object.entries(gone)) {
    for (const key of keys) delete state[section][key];
  }
  clockOffset = state.me.time - Date.now();
  // A heartbeat has only these two sections.
  const changed = isFirst || Object.keys({ ...set, ...gone }).some(section => section !== 'me' && section !== 'read');
  const mustRedraw = changed || live.connection !== 'connected' || live.me.role !== state.me.role;
  Object.assign(live, changed && buildIndex(state), { me: state.me, connection: 'connected', readAt: state.read.time ? state.read.time - clockOffset : 0 });
  if (updateOutdated() || mustRedraw) redraw();
}

/** Returns whether the reason has changed. */
function updateOutdated() {
  const before = live.outdated;
  if (live.connection === 'lost') live.outdated = 'Connection lost';
  else if (live.swarm.outdated) live.outdated = live.swarm.status.label;
  else live.outdated = live.readAt && Date.now() - live.readAt > MAX_AGE ? 'Waiting for current data' : '';
  return live.outdated !== before;
}
setInterval(() => updateOutdated() && redraw(), 1_000);

/** Converts the raw state to sorted lists, and links tasks, nodes, services and stacks. */
function buildIndex({ swarm, nodes, services, stacks, tasks, networks, volumes, events }) {
  const list = objects => Object.entries(objects).map(([id, object]) => ({ id, ...object }));
  const byName = (a, b) => compareNames(a.name, b.name) || (a.id < b.id ? -1 : 1);
  const all = {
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
  all.stacks = Object.values(stacks).map(stack => ({ ...stack, services: [], networks: [] })).sort(byName);
  const stacksByName = new Map(all.stacks.map(stack => [stack.name, stack]));
  for (const service of all.services) stacksByName.get(service.stack)?.services.push(service);
  for (const network of all.networks) stacksByName.get(network.stack)?.networks.push(network);
  return all;
}
