// The search dialog, which finds objects by name or ID. The "/" key opens it.

import { h, render } from './dom.js';
import { live } from './state.js';
import { activeTasks, matchesFilter, nodeState, serviceState, statusBadge, taskState } from './components.js';

const MAX_RESULTS = 12;

function findResults(text) {
  const kinds = [
    ['Service', 'services', live.services, each => each.name, serviceState],
    ['Node', 'nodes', live.nodes, each => each.reference, nodeState],
    ['Stack', 'stacks', live.stacks, each => each.name],
    ['Network', 'networks', live.networks, each => each.name],
    ['Task', 'tasks', activeTasks(live.tasks), each => each.id, taskState],
  ];
  return kinds
    .flatMap(([kind, path, all, key, statusOf]) =>
      all.filter(each => matchesFilter(text, each.name, each.id ?? '')).map(each => ({ kind, name: each.name, href: `/${path}/${encodeURIComponent(key(each))}`, status: statusOf?.(each) })))
    .sort((a, b) => b.name.toLowerCase().startsWith(text.toLowerCase()) - a.name.toLowerCase().startsWith(text.toLowerCase()))
    .slice(0, MAX_RESULTS);
}

/** @param navigate called with the URL of the selected result */
export function openSearch(navigate) {
  if (document.querySelector('dialog.search')) return;
  const dialog = document.createElement('dialog');
  dialog.className = 'search';
  let text = '';
  let selected = 0;
  const draw = () => {
    const all = findResults(text);
    selected = Math.max(0, Math.min(selected, all.length - 1));
    render(dialog,
      h('input', {
        type: 'search', placeholder: 'Service, node, stack, network or task', 'aria-label': 'Search', spellcheck: 'false',
        role: 'combobox', 'aria-expanded': 'true', 'aria-controls': 'found', 'aria-activedescendant': all.length ? `found${selected}` : undefined,
        oninput: event => {
          text = event.target.value;
          selected = 0;
          draw();
        },
        onkeydown: event => {
          const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
          if (step) {
            selected += step;
            draw();
            event.preventDefault();
          } else if (event.key === 'Enter' && all[selected]) {
            dialog.close();
            navigate(all[selected].href);
          }
        },
      }),
      h('ul', { id: 'found', role: 'listbox', 'aria-label': 'Results' }, all.map((each, i) =>
        h('li', { id: `found${i}`, role: 'option', 'aria-selected': String(i === selected) },
          h('a', { href: each.href, tabindex: -1, onclick: () => dialog.close() },
            h('span', null, each.name), h('span', { class: 'muted' }, each.kind), each.status && statusBadge(...each.status))))),
      !all.length && h('p', { class: 'none' }, 'No results.'));
    document.getElementById(`found${selected}`)?.scrollIntoView({ block: 'nearest' });
  };
  document.body.append(dialog);
  dialog.onclose = () => dialog.remove();
  dialog.onclick = event => event.target === dialog && dialog.close();
  draw();
  dialog.showModal();
}
