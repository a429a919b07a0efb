// Shows the addresses of published ports.

import { h } from './dom.js';
import { formatPort } from './format.js';
import { live } from './state.js';

export const portLinks = service =>
  h('span', { class: 'code' }, service.ports.map((port, i) => [i ? ', ' : '', portLink(port, service)]));

/** Every node serves a port of the routing mesh. A port in host mode requires the node of a task. */
function portLink(port, { tasks }) {
  const node = port.host ? tasks.find(task => task.state === 'running')?.node : live.nodes.find(({ id }) => id === live.swarm.self);
  if (!node?.address || !port.published || port.address || port.protocol !== 'tcp') return formatPort(port);
  const address = `${node.address.includes(':') ? `[${node.address}]` : node.address}:${port.published}`;
  const scheme = port.target === 443 ? 'https' : 'http';
  return [h('a', { href: `${scheme}://${address}/`, target: '_blank', rel: 'noreferrer' }, address), `→${port.target}`];
}
