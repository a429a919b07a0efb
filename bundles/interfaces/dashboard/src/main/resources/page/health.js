// Finds and describes problems in the swarm.

import { formatBytes, pluralize } from './format.js';

/** Returns [whether the swarm has a quorum and a leader, a description of the managers]. */
export function describeQuorum({ quorumLost, leader, managerSummary = 'The managers are electing a leader.' }) {
  return [!quorumLost && Boolean(leader), managerSummary];
}

/** Describes how full the managers are. */
export function describeCapacity({ used, limit }) {
  return `Manager capacity: ${formatBytes(used)} of ${formatBytes(limit)} used (${Math.floor(100 * used / Math.max(limit, 1))}%)`;
}

/** Returns the current problems, most severe first. Each has a key, an optional node or service, a summary and detail lines. */
export function findProblems({ swarm, services }) {
  const servicesById = new Map(services.map(service => [service.id, service]));
  const problems = (swarm.problems ?? []).map(problem => {
    const service = servicesById.get(problem.key);
    return service
      ? { ...problem, summary: describeProgress(service), details: listReasons(service) }
      : { ...problem, details: [problem.detail].filter(Boolean) };
  });
  if (swarm.omittedTasks) problems.unshift({ key: 'tasks', summary: 'The dashboard shows no individual tasks', details: [`the swarm has ${swarm.omittedTasks} tasks, which is too many: use "service ps" or "node ps"`] });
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
    slotsByReason.set(text, { why, names: [...(slotsByReason.get(text)?.names ?? []), name], stuck: stuck || slotsByReason.get(text)?.stuck });
  }
  const lines = [...slotsByReason]
    .sort(([, a], [, b]) => (b.stuck ? 1 : 0) - (a.stuck ? 1 : 0))
    .map(([, { names, why }]) => `${names.length > 2 ? `${names[0]} and ${names.length - 1} others` : names.join(' and ')}: ${why.join('; ')}`);
  // Strip the leading task count, which is already displayed.
  return lines.length ? lines : [reason.replace(/^\d+ of \d+ tasks[^;]*(; )?/, '')].filter(Boolean);
}
