// Components that several views share.

import { h } from './dom.js';
import { capitalize, formatRelativeTime, formatTimestamp, pluralize, splitTimestamps, stripDigest } from './format.js';
import { live } from './state.js';

/** A relative time, with the exact time as its tooltip. */
export const relativeTime = time =>
  time ? h('time', { datetime: new Date(time).toISOString(), title: formatTimestamp(time), 'data-time': time }, formatRelativeTime(time)) : '–';

/** Updates all relative times on the page. */
export function refreshTimes() {
  for (const node of document.querySelectorAll('time[data-time]')) {
    const text = formatRelativeTime(Number(node.dataset.time));
    if (node.firstChild && node.firstChild.data !== text) node.firstChild.data = text;
  }
}

/** Replaces the timestamps in a text with relative times. */
export const withRelativeTimes = text => splitTimestamps(text).map(part => (typeof part === 'number' ? relativeTime(part) : part));

/** Each kind of status has a distinct icon, so that color is not the only cue. */
const ICON_PATHS = {
  good: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm3.600 5.100-4.300 4.700-2.900-2.700 1-1.100 1.800 1.700 3.300-3.600z',
  moving: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm0 1.800v10.400a5.200 5.200 0 0 1 0-10.400z',
  bad: 'M8 .8 15.600 14.500H.4zm-.8 4.700v4.300h1.600V5.500zm0 5.500v1.600h1.600V11z',
  idle: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm0 1.800a5.200 5.200 0 1 1 0 10.400A5.200 5.200 0 0 1 8 2.800z',
};

export const statusIcon = kind =>
  h('svg', { class: `shape ${kind}`, viewBox: '0 0 16 16', 'aria-hidden': 'true' }, h('path', { d: ICON_PATHS[kind], 'fill-rule': 'evenodd' }));

/** The server determines each status. A status in old data is unknown. */
export const currentStatus = status => (live.outdated ? { kind: 'idle', label: 'Unknown' } : status);

export function statusBadge(status) {
  const { kind, label } = currentStatus(status);
  return h('span', { class: `state ${kind}` }, statusIcon(kind), h('span', null, withRelativeTimes(label)));
}

/** Shows the reasons and the remedy of a status or a problem. */
export const statusDetails = ({ details, remedy }) => [
  details.map(line => h('p', { class: 'reason' }, withRelativeTimes(line))),
  remedy && h('p', { class: 'remedy' }, `${capitalize(remedy)}.`),
];

export const statusNotice = status => status.details.length > 0 && h('div', { key: 'notice', class: `notice ${status.kind}` }, statusDetails(status));

/** Says that a list is empty, unless that is unknown. */
export const emptyList = text => h('p', { class: 'none' }, live.outdated ? 'Unknown, because the data is old.' : text);

/** Replaces the text for an empty list of tasks if the server has omitted the tasks. */
export const noTasks = text => (live.swarm.omittedTasks ? `The swarm has too many tasks to show (${live.swarm.omittedTasks}). Use “service ps” or “node ps”.` : text);

/** An image reference, truncated to fit. */
export const imageLabel = reference => h('span', { class: 'code cut', title: reference }, stripDigest(reference));

/** Shows a service's tasks as a bar, and as the text of "service ls". */
export const progressBar = ({ progress, count }) =>
  h('span', { class: 'progress' },
    h('span', { class: 'bar', 'aria-hidden': 'true' }, h('span', { style: { width: `${progress}%` } })),
    h('span', { class: 'ratio' }, count));

export const serviceLink = service => h('a', { href: `/services/${encodeURIComponent(service.name)}` }, service.name);
export const nodeLink = node => (node ? h('a', { href: `/nodes/${encodeURIComponent(node.reference ?? node.id)}` }, node.name) : h('span', { class: 'muted' }, 'unassigned'));
export const taskLink = task => h('a', { href: `/tasks/${task.id}` }, task.name);
export const stackLink = name => h('a', { href: `/stacks/${encodeURIComponent(name)}` }, name);
export const networkLink = network => h('a', { href: `/networks/${encodeURIComponent(network.name)}` }, network.name);

/** Returns the tasks that are running or should be running. */
export const activeTasks = tasks => tasks.filter(task => task.active);

/** Shows tasks as blocks whose shade alternates between services. The grid is one tab stop; arrow keys move within it. */
export function taskGrid(tasks, label) {
  if (!tasks.length) return !live.outdated && !live.swarm.omittedTasks && h('p', { class: 'muted' }, 'No tasks');
  let odd = false;
  return h('div', { class: 'blocks', role: 'group', 'aria-label': label, onkeydown: moveFocus },
    tasks.map((task, i) => {
      if (i && tasks[i - 1].of !== task.of) odd = !odd;
      const { kind, label: word } = currentStatus(task.status);
      const text = `${task.name}: ${word.toLowerCase()}`;
      return h('a', {
        key: task.id,
        href: `/tasks/${task.id}`,
        class: `block ${kind}${odd ? ' odd' : ''}`,
        'data-of': task.of,
        title: `${text}\n${stripDigest(task.image)}`,
        'aria-label': text,
        tabindex: i ? -1 : 0,
      });
    }));
}

function moveFocus(event) {
  const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
  const all = [...event.currentTarget.children];
  const index = all.indexOf(document.activeElement);
  const target = { Home: 0, End: all.length - 1 }[event.key] ?? (step ? index + step : findInAdjacentRow(all, index, event.key));
  if (all[target]) {
    // Make the focused block the grid's tab stop.
    for (const each of all) each.tabIndex = each === all[target] ? 0 : -1;
    all[target].focus();
    event.preventDefault();
  }
}

/** Returns the index of the nearest block in the row above or below. */
function findInAdjacentRow(all, index, key) {
  const direction = { ArrowDown: 1, ArrowUp: -1 }[key];
  if (!direction) return -1;
  const focused = all[index];
  const rows = all.filter(each => Math.sign(each.offsetTop - focused.offsetTop) === direction);
  const top = direction > 0 ? rows[0]?.offsetTop : rows.at(-1)?.offsetTop;
  const row = rows.filter(each => each.offsetTop === top);
  return all.indexOf(row.sort((a, b) => Math.abs(a.offsetLeft - focused.offsetLeft) - Math.abs(b.offsetLeft - focused.offsetLeft))[0]);
}

/** Highlights all tasks of a service while one of them is hovered or focused. */
export function highlightService(event) {
  const serviceName = event.type === 'pointerout' || event.type === 'focusout' ? undefined : event.target.dataset?.of;
  for (const each of document.querySelectorAll('.block')) each.toggleAttribute('data-same', serviceName !== undefined && each.dataset.of === serviceName);
}

/** A table. Each column is [heading, function from row to cell, CSS class]. */
export function table(label, columns, rows, emptyText) {
  if (!rows.length) return emptyList(emptyText);
  const shown = rows.slice(0, MAX_ROWS);
  return [
    h('div', { class: 'table' },
      h('table', { 'aria-label': label },
        h('thead', null, h('tr', null, columns.map(([heading, , kind]) => h('th', { class: kind, scope: 'col' }, heading)))),
        h('tbody', null, shown.map(row =>
          h('tr', { key: row.id ?? row.name }, columns.map(([heading, cell, kind], i) => h(i ? 'td' : 'th', { class: kind, scope: i ? undefined : 'row', 'data-heading': heading || undefined }, cell(row)))))))),
    rows.length > shown.length && h('p', { class: 'muted' }, `${pluralize(rows.length - shown.length, 'more row')} not shown. Use the filter to narrow the list.`),
  ];
}

/** Limits the rendering time of large tables. */
const MAX_ROWS = 1_000;

const taskError = task => task.error || (task.exit ? `exit code ${task.exit}` : '');

/** A table of tasks. The error column is omitted if no task has an error. */
export function taskTable(label, tasks, emptyText, { without = [], more = [] } = {}) {
  const columns = [
    ['Task', taskLink],
    ['State', task => statusBadge(task.status)],
    ['Since', task => relativeTime(task.since)],
    ['Node', task => nodeLink(task.node)],
    ['Image', task => imageLabel(task.image)],
    ['Error', task => withRelativeTimes(taskError(task)), 'rest'],
    ...more,
  ];
  const noErrors = !tasks.some(taskError);
  return table(label, columns.filter(([heading]) => !without.includes(heading) && !(noErrors && heading === 'Error')), tasks, noTasks(emptyText));
}

/** Shows [name, value] pairs side by side, and omits pairs without a value. */
export const propertyList = pairs =>
  h('dl', { class: 'properties' },
    pairs.filter(([, value]) => value !== undefined && value !== '' && value !== false && value !== null && value.length !== 0)
      .map(([name, value]) => h('div', { key: name }, h('dt', null, name), h('dd', null, value))));

/** A filter field for a list. Its text is stored in the URL. */
export const filterInput = (label, text) =>
  h('input', {
    type: 'search', class: 'filter', placeholder: label, 'aria-label': label, value: text, spellcheck: 'false',
    oninput: event => {
      const query = new URLSearchParams(location.search);
      if (event.target.value) query.set('q', event.target.value);
      else query.delete('q');
      history.replaceState(null, '', `${location.pathname}${query.size ? `?${query}` : ''}`);
      dispatchEvent(new Event('redraw'));
    },
  });

/** Returns whether every word of the filter text occurs in one of the values. */
export function matchesFilter(text, ...values) {
  const all = values.flat().join(' ').toLowerCase();
  return text.toLowerCase().split(/\s+/).every(word => all.includes(word));
}

export const notFound = (type, name) =>
  h('div', { class: 'empty-page' },
    live.outdated || (type === 'task' && live.swarm.omittedTasks)
      ? [h('h1', null, `The state of ${type} “${name}” is unknown`), h('p', null, live.outdated ? 'The data is old.' : noTasks())]
      : [h('h1', null, `No such ${type}: “${name}”`), h('p', null, 'It may have been removed. ', h('a', { href: `/${type}s` }, `All ${type}s`))],
    ['service', 'task'].includes(type) && h('p', null, h('a', { href: `/${type}s/${encodeURIComponent(name)}/logs` }, 'Archived logs')));
