// The panels of plug-ins. They are not part of the state stream, so a slow plug-in delays only this view.

import { commandButton } from '../actions.js';
import { table } from '../components.js';
import { h, render } from '../dom.js';
import { pluralize } from '../format.js';
import { sessionUrl } from '../state.js';

const POLL_INTERVAL = 2_000;

const actionButton = ({ label, command }) => commandButton(label, { title: label, args: () => command });

function panelSection({ title, columns, rows, omittedRows, error }) {
  const allColumns = columns.map((heading, i) => [heading, row => row.cells[i]]);
  if (rows.some(row => row.actions.some(actionButton))) {
    allColumns.push(['Actions', row => h('div', { class: 'buttons' }, row.actions.map(actionButton))]);
  }
  return h('section', null,
    h('h2', null, title),
    error ? h('p', { class: 'error' }, error) : table(title, allColumns, rows, 'There are no entries.'),
    omittedRows > 0 && h('p', { class: 'muted' }, `${pluralize(omittedRows, 'more row')} not shown.`));
}

/** Polls the panels while the element is on the page. */
function pollPanels(element) {
  let timer;
  let stopped = false;
  const refresh = async () => {
    const panels = await fetch(sessionUrl('/panels')).then(response => (response.ok ? response.json() : null)).catch(() => null);
    if (stopped) return;
    if (!panels) render(element, h('p', { class: 'error' }, 'Cannot load the panels. Retrying.'));
    else render(element, panels.length ? panels.map(panelSection) : h('p', { class: 'none' }, 'No running plug-in has a panel.'));
  };
  const poll = async () => {
    if (!document.hidden) await refresh();
    if (!stopped) timer = setTimeout(poll, POLL_INTERVAL);
  };
  render(element, h('p', { class: 'none' }, 'Loading…'));
  poll();
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}

export const pluginPanels = () => [
  h('header', { class: 'title' }, h('h1', null, 'Plug-ins')),
  h('div', { key: 'panels', mount: pollPanels }),
];
