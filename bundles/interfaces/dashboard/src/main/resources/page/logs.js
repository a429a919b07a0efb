// Follows the logs of a service or a task.

import { h, render } from './dom.js';
import { live } from './state.js';
import { openStream } from './stream.js';
import { formatTimestamp } from './format.js';

const TIME_FORMAT = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hour12: false });
const MAX_LINES = 5_000;
const NO_LOGS = 'Waiting for logs…';
const LOST = 'Connection lost. Reconnecting…';

/** Matches ANSI escape sequences, such as colors. */
const ANSI_ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[@-Z\\^_])/g;

/** The page with the archived logs of a service or task that no longer exists. */
export const archivedLogs = (type, name) => [
  h('header', { class: 'title' }, h('h1', null, name)),
  h('p', { key: 'removed', class: 'muted' }, live.outdated || live.swarm.omittedTasks ? '' : `This ${type} does not exist. Its archived logs, if any, appear below.`),
  h('div', { key: `archived logs ${name}`, mount: logViewer(name) }),
];

/** Returns a mount function that shows the logs in an element until the element is removed. */
export const logViewer = source => node => {
  const lines = h('div', { class: 'lines', role: 'log', 'aria-live': 'off', 'aria-label': 'Log', tabindex: 0, mount: () => {} });
  let filter = '';
  let status = 'Loading…';
  const draw = () =>
    render(node,
      h('div', { class: 'tools' },
        h('input', { type: 'search', class: 'filter', placeholder: 'Filter logs…', 'aria-label': 'Filter logs', spellcheck: 'false', oninput: applyFilter }),
        h('span', { class: 'muted', role: 'status' }, status)),
      lines,
      h('button', { type: 'button', class: 'newest', onclick: () => output.scrollTo({ top: output.scrollHeight }) }, 'Jump to latest'));
  const applyFilter = event => {
    filter = event.target.value.toLowerCase();
    for (const line of output.children) line.hidden = !line.textContent.toLowerCase().includes(filter);
  };
  const setStatus = text => {
    status = text;
    draw();
  };
  draw();
  const output = node.querySelector('.lines');
  const isAtBottom = () => output.scrollHeight - output.scrollTop - output.clientHeight < 30;
  output.onscroll = () => node.classList.toggle('scrolled-up', !isAtBottom());

  const names = new Map();
  const taskName = id => {
    const name = names.get(id) ?? live.tasks.find(task => task.id === id)?.name;
    if (name) names.set(id, name);
    return name ?? id.slice(0, 12);
  };
  const line = ([time, task, stream, text, removedTaskName]) => {
    const row = document.createElement('div');
    row.className = stream;
    const timestamp = document.createElement('time');
    timestamp.textContent = TIME_FORMAT.format(time);
    timestamp.title = formatTimestamp(time);
    const origin = document.createElement('span');
    origin.textContent = removedTaskName || taskName(task);
    const message = document.createElement('code');
    message.textContent = text.replace(ANSI_ESCAPES, '');
    row.append(timestamp, origin, message);
    row.hidden = filter && !row.textContent.toLowerCase().includes(filter);
    return row;
  };

  const close = openStream(`/logs?${new URLSearchParams({ of: source })}`, ({ lines: rows, warning, problem }, isFirst) => {
    if (isFirst) {
      output.replaceChildren();
      setStatus(NO_LOGS);
    }
    if (rows) {
      const wasAtBottom = isAtBottom();
      output.append(...rows.map(line));
      while (output.childElementCount > MAX_LINES) output.firstChild.remove();
      if (wasAtBottom) output.scrollTop = output.scrollHeight;
    }
    if (warning || problem) setStatus(warning || problem);
    else if (status === LOST || (rows && status === NO_LOGS)) setStatus('');
    if (problem) close();
  }, () => setStatus(LOST));
  return close;
};
