// The search dialog, which finds objects by name or ID. The "/" key opens it.

import { h, render } from './dom.js';
import { pluralize } from './format.js';
import { live } from './state.js';
import { activeTasks, emptyList, matchesFilter, statusBadge } from './components.js';

const MAX_RESULTS = 12;

/** A shorter text would match random IDs. */
const MIN_ID_PREFIX = 4;

function findResults(text) {
  const kinds = [
    ['Service', '/services/', live.services, each => each.name],
    ['Node', '/nodes/', live.nodes, each => each.reference],
    ['Stack', '/stacks/', live.stacks, each => each.name],
    ['Volume', '/volumes?q=', live.volumes, each => each.name],
    ['Network', '/networks/', live.networks, each => each.name],
    ['Task', '/tasks/', activeTasks(live.tasks), each => each.id],
  ];
  const matches = ({ name, id }) => matchesFilter(text, name) || (text.length >= MIN_ID_PREFIX && id?.startsWith(text));
  const isPrefix = ({ name }) => name.toLowerCase().startsWith(text.toLowerCase());
  return kinds
    .flatMap(([kind, path, all, key]) => all.filter(matches).map(each => ({ kind, name: each.name, href: path + encodeURIComponent(key(each)), status: each.status?.kind && each.status })))
    .sort((a, b) => isPrefix(b) - isPrefix(a));
}

/** @param navigate called with the URL of the selected result */
export function openSearch(navigate) {
  if (document.querySelector('dialog.search')) return;
  const dialog = document.createElement('dialog');
  dialog.className = 'search';
  let text = '';
  let selected = 0;
  const draw = () => {
    const found = findResults(text.trim());
    const all = found.slice(0, MAX_RESULTS);
    selected = Math.max(0, Math.min(selected, all.length - 1));
    render(dialog,
      h('input', {
        type: 'search', placeholder: 'Service, node, stack, volume, network or task', 'aria-label': 'Search', spellcheck: 'false',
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
            document.getElementById(`found${selected}`)?.scrollIntoView({ block: 'nearest' });
            event.preventDefault();
          } else if (event.key === 'Enter' && all[selected]) {
            event.preventDefault();
            navigate(all[selected].href);
          }
        },
      }),
      h('ul', { id: 'found', role: 'listbox', 'aria-label': 'Results' }, all.map((each, i) =>
        h('li', { id: `found${i}`, role: 'option', 'aria-selected': String(i === selected) },
          h('a', { href: each.href, tabindex: -1 },
            h('span', null, each.name), h('span', { class: 'muted' }, each.kind), each.status && statusBadge(each.status))))),
      found.length > all.length && h('p', { class: 'muted more' }, `${pluralize(found.length - all.length, 'more result')}. Type more to narrow the search.`),
      !all.length && emptyList('No results.'));
  };
  document.body.append(dialog);
  addEventListener('redraw', draw);
  dialog.onclose = () => {
    removeEventListener('redraw', draw);
    dialog.remove();
  };
  dialog.onclick = event => {
    if (event.target === dialog) dialog.close();
  };
  draw();
  dialog.showModal();
}
