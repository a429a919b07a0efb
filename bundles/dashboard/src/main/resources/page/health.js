// What is wrong, and what it means.

import { count } from './words.js';

/** The managers, in words: [whether they can decide, what to know]. */
export function managers({ managers = [], quorumLost, leader, mayFail = 0 }) {
  const voters = managers.filter(manager => manager.voter);
  const lost = voters.filter(manager => !manager.reachable);
  if (quorumLost) {
    return [false, `Only ${voters.length - lost.length} of ${count(voters.length, 'manager')} can be reached, too few to decide anything. Tasks run on, and nothing changes.`];
  }
  if (!leader) return [false, 'The managers are choosing a leader.'];
  const fail = mayFail ? `${mayFail} may fail` : 'none may fail';
  return [true, lost.length ? `${lost.length} of ${count(voters.length, 'manager')} cannot be reached; of the rest, ${fail}.` : `${count(voters.length, 'manager')}, ${fail}.`];
}

/** What is wrong now, the worst first: kind, what it is about (a link), what is wrong, and why, line by line. */
export function troubles({ swarm, nodes, services }) {
  const found = [];
  if (swarm.problem) found.push({ key: 'swarm', what: 'The state below may be old', why: [swarm.problem] });
  if (swarm.warning) found.push({ key: 'warning', what: 'This manager', why: [swarm.warning] });
  // A manager whose node is down is one problem, reported below.
  const down = new Set(nodes.filter(node => node.state !== 'ready').map(node => node.id));
  for (const manager of (swarm.managers ?? []).filter(manager => !manager.reachable && !down.has(manager.id))) {
    found.push({ key: `m${manager.id}`, node: manager, what: 'cannot be reached by the other managers', why: [] });
  }
  for (const node of nodes) {
    if (node.state !== 'ready') {
      found.push({ key: node.id, node, what: `is ${node.state}`, since: node.since, why: [node.message].filter(Boolean) });
    } else if (node.taken.length) {
      found.push({ key: node.id, node, what: `does not answer at port ${node.taken.join(', ')}`, why: ['another program has it there; all other nodes answer'] });
    }
  }
  for (const service of services.filter(service => service.phase === 'stuck')) {
    found.push({ key: service.id, service: service.name, what: standing(service), why: reasons(service) });
  }
  return found;
}

/** How far a service is. */
export function standing({ done, total, job, update }) {
  if (!total) return 'has no tasks';
  const how = job ? 'completed' : update ? 'updated' : 'running';
  return `has ${done} of ${count(total, 'task')} ${how}`;
}

/** Why a service is not as it should be: the same reasons as "service explain", each said once. */
export function reasons({ places, reason }) {
  const same = new Map();
  for (const { name, stuck, why } of places) {
    const text = why[0] ?? '';
    same.set(text, { names: [...(same.get(text)?.names ?? []), name], stuck: stuck || same.get(text)?.stuck });
  }
  const lines = [...same]
    .sort(([, a], [, b]) => (b.stuck ? 1 : 0) - (a.stuck ? 1 : 0))
    .map(([text, { names }]) => `${names.length > 2 ? `${names[0]} and ${names.length - 1} others` : names.join(' and ')}: ${text}`);
  // It begins with the count, which is said already.
  return lines.length ? lines : [reason.replace(/^\d+ of \d+ tasks (run|have completed)(; )?/, '')].filter(Boolean);
}
