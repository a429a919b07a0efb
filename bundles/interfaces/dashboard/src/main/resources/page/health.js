// Finds and describes problems in the swarm.

import { formatBytes, pluralize } from './format.js';

/** The share of the managers' capacity from which it is listed as a problem. */
const NEARLY_FULL = 0.9;

/** Returns [whether the swarm has a quorum and a leader, a description of the managers]. */
export function describeQuorum({ managers = [], quorumLost, leader, mayFail = 0 }) {
  const voters = managers.filter(manager => manager.voter);
  const unreachable = voters.filter(manager => !manager.reachable);
  if (quorumLost) {
    return [false, `Only ${voters.length - unreachable.length} of ${pluralize(voters.length, 'manager')} reachable. Existing tasks keep running, but the swarm cannot be changed.`];
  }
  if (!leader) return [false, 'The managers are electing a leader.'];
  const tolerance = mayFail ? `can tolerate ${pluralize(mayFail, 'failure')}` : 'no fault tolerance';
  return [true, unreachable.length ? `${unreachable.length} of ${pluralize(voters.length, 'manager')} unreachable, ${tolerance}.` : `${pluralize(voters.length, 'manager')}, ${tolerance}.`];
}

/** Describes how full the managers are. */
export function describeCapacity({ used, limit }) {
  return `Manager capacity: ${formatBytes(used)} of ${formatBytes(limit)} used (${Math.floor(100 * used / Math.max(limit, 1))}%)`;
}

/** Returns the current problems, most severe first. Each has a key, an optional node or service, a summary and detail lines. */
export function findProblems({ swarm, nodes, services }) {
  const problems = [];
  if (swarm.problem) problems.push({ key: 'swarm', summary: 'The state below may be out of date', details: [swarm.problem] });
  if (swarm.omittedTasks) problems.push({ key: 'tasks', summary: 'The dashboard shows no individual tasks', details: [`the swarm has ${swarm.omittedTasks} tasks, which is too many: use "service ps" or "node ps"`] });
  if (swarm.warning) problems.push({ key: 'warning', summary: 'This manager reports a warning', details: [swarm.warning] });
  if (swarm.capacity && swarm.capacity.used >= NEARLY_FULL * swarm.capacity.limit) {
    problems.push({ key: 'capacity', summary: `The managers are ${swarm.capacity.used < swarm.capacity.limit ? 'nearly ' : ''}full`, details: ['changes that do not fit are refused: remove or scale down services, or give the managers a larger heap'] });
  }
  // A manager whose node is down is one problem, reported below.
  const down = new Set(nodes.filter(node => node.state !== 'ready').map(node => node.id));
  for (const manager of (swarm.managers ?? []).filter(manager => !manager.reachable && !down.has(manager.id))) {
    problems.push({ key: `m${manager.id}`, node: manager, summary: 'is unreachable from the other managers', details: [] });
  }
  for (const node of nodes) {
    if (node.state !== 'ready') {
      problems.push({ key: node.id, node, summary: `is ${node.state}`, since: node.since, details: [node.message].filter(Boolean) });
    } else if (node.problem) {
      problems.push({ key: node.id, node, summary: 'cannot start tasks', details: [node.problem] });
    } else if (node.taken.length) {
      problems.push({ key: node.id, node, summary: `cannot publish port ${node.taken.join(', ')}`, details: ['another program on this node is using the port; other nodes are not affected'] });
    }
  }
  for (const service of services.filter(service => service.phase === 'stuck')) {
    problems.push({ key: service.id, service: service.name, summary: describeProgress(service), details: listReasons(service) });
  }
  return problems;
}

/** Describes how many of a service's tasks have reached their desired state. */
export function describeProgress({ done, total, job, update }) {
  if (!total) return 'has no tasks';
  const verb = job ? 'completed' : update ? 'updated' : 'running';
  return `has ${done} of ${pluralize(total, 'task')} ${verb}`;
}

/** Lists why a service has not converged: the reasons of "service explain", with duplicates merged. */
export function listReasons({ places, reason }) {
  const slotsByReason = new Map();
  for (const { name, stuck, why } of places) {
    const text = why[0] ?? '';
    slotsByReason.set(text, { names: [...(slotsByReason.get(text)?.names ?? []), name], stuck: stuck || slotsByReason.get(text)?.stuck });
  }
  const lines = [...slotsByReason]
    .sort(([, a], [, b]) => (b.stuck ? 1 : 0) - (a.stuck ? 1 : 0))
    .map(([text, { names }]) => `${names.length > 2 ? `${names[0]} and ${names.length - 1} others` : names.join(' and ')}: ${text}`);
  // Strip the leading task count, which is already displayed.
  return lines.length ? lines : [reason.replace(/^\d+ of \d+ tasks[^;]*(; )?/, '')].filter(Boolean);
}
