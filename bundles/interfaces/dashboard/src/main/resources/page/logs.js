// Follows the logs of a service or a task.

import { h, render } from './dom.js';
import { live, sessionUrl } from './state.js';
import { formatTimestamp } from './format.js';

const TIME_FORMAT = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hour12: false });
const MAX_LINES = 5_000;

/** Matches ANSI escape sequences, such as colors. */
const ANSI_ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[@-Z\\^_])/g;

/** The page with the archived logs of a service or task that no longer exists. */
export const archivedLogs = (type, name) => [
  h('header', { class: 'title' }, h('h1', null, name)),
  h('p', { key: 'removed', class: 'muted' }, `This ${type} does not exist. Its archived logs, if any, appear below.`),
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

  let stream;
  const connect = () => {
    stream = new EventSource(sessionUrl(`/logs?${new URLSearchParams({ of: source })}`));
    stream.onopen = () => {
      output.replaceChildren();
      setStatus('No logs yet');
    };
    stream.addEventListener('lines', event => {
      const wasAtBottom = isAtBottom();
      output.append(...JSON.parse(event.data).map(line));
      while (output.childElementCount > MAX_LINES) output.firstChild.remove();
      if (wasAtBottom) output.scrollTop = output.scrollHeight;
      if (status) setStatus('');
    });
    stream.addEventListener('warning', event => setStatus(JSON.parse(event.data)));
    stream.addEventListener('problem', event => {
      stream.close();
      setStatus(JSON.parse(event.data));
    });
    stream.onerror = () => setStatus('Connection lost. Reconnecting…');
  };
  // A browser allows six connections per server across all tabs, so a hidden tab must release its connection.
  const onVisibilityChange = () => (document.hidden ? stream.close() : connect());
  document.addEventListener('visibilitychange', onVisibilityChange);
  connect();
  return () => {
    document.removeEventListener('visibilitychange', onVisibilityChange);
    stream.close();
  };
};
