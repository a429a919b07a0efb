// An interactive terminal for a command that runs in a task.

import { errorOf, post } from './commands.js';
import { h, render } from './dom.js';

/** Returns a mount function that shows the terminal in an element until the element is removed. */
export const taskConsole = task => node => {
  let command = 'sh';
  let status = '';
  let session;
  const start = event => {
    event?.preventDefault();
    command = node.querySelector('input').value.trim() || 'sh';
    session?.end();
    session = startSession(task, command, node.querySelector('.screen'), text => {
      status = text;
      draw();
    });
  };
  const draw = () =>
    render(node,
      h('form', { class: 'tools', onsubmit: start },
        h('label', null, 'Command ', h('input', { value: command, class: 'code', spellcheck: 'false', autocomplete: 'off' })),
        h('button', null, 'Reconnect'),
        h('span', { class: 'muted', role: 'status' }, status)),
      h('div', { class: 'screen', mount: () => {} }));
  draw();
  start();
  return () => session.end();
};

function startSession(task, command, container, setStatus) {
  const controller = new AbortController();
  let terminal;
  let consoleId;
  let pendingInput = '';
  let sending = false;
  setStatus('Starting…');

  /** Sends one request at a time, so that input arrives in order. */
  const flushInput = async () => {
    if (sending || !consoleId) return;
    sending = true;
    while (pendingInput && !controller.signal.aborted) {
      // The server limits the size of a request body.
      const [keys] = pendingInput.match(/^[^]{1,16000}/u);
      pendingInput = pendingInput.slice(keys.length);
      await post(`/console/${consoleId}`, keys, { signal: controller.signal }).catch(() => {});
    }
    sending = false;
  };

  /** Returns the number of rows and columns that fit in the container. */
  const measure = () => {
    const cell = container.querySelector('.xterm-screen').getBoundingClientRect();
    const columns = Math.floor((container.clientWidth - 24) / (cell.width / terminal.cols));
    const rows = Math.floor((container.clientHeight - 16) / (cell.height / terminal.rows));
    return columns > 1 && rows > 1 ? { columns, rows } : { columns: terminal.cols, rows: terminal.rows };
  };

  const connect = async () => {
    const { Terminal } = await import('./xterm/xterm.mjs');
    if (!document.querySelector('link[href="/xterm/xterm.css"]')) {
      await new Promise(ready => document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: '/xterm/xterm.css', onload: ready, onerror: ready })));
    }
    if (controller.signal.aborted) return;
    container.replaceChildren();
    const styles = adoptStyles(container);
    terminal = new Terminal({
      fontSize: 13, fontFamily: getComputedStyle(container).fontFamily, theme: { background: '#171715', foreground: '#eceae4', cursor: '#63c7b2' }, screenReaderMode: true,
    });
    openWithoutInlineStyles(terminal, container);
    terminal.focus();
    const initialSize = measure();
    terminal.resize(initialSize.columns, initialSize.rows);
    const resizeObserver = new ResizeObserver(() => {
      const { columns, rows } = measure();
      if (columns === terminal.cols && rows === terminal.rows) return;
      terminal.resize(columns, rows);
      if (consoleId) post(`/console/${consoleId}/size?${new URLSearchParams({ columns, rows })}`);
    });
    resizeObserver.observe(container);
    controller.signal.addEventListener('abort', () => {
      resizeObserver.disconnect();
      styles.disconnect();
      terminal.dispose();
    });
    terminal.onData(data => {
      pendingInput += data;
      flushInput();
    });
    const response = await post(`/console?${new URLSearchParams({ task, ...initialSize })}`, command, { signal: controller.signal });
    if (!response.ok) throw new Error(await errorOf(response));
    consoleId = response.headers.get('Skep-Console');
    setStatus('');
    flushInput();
    const output = response.body.getReader();
    for (let { done, value } = await output.read(); !done; { done, value } = await output.read()) terminal.write(value);
    consoleId = undefined;
    setStatus('The session has ended');
  };
  connect().catch(e => controller.signal.aborted || setStatus(e.message));
  return { end: () => controller.abort() };
}

/** The Content Security Policy blocks inline styles, so xterm's style elements get this tag and become adopted style sheets. */
const STYLE_TAG = 'terminal-style';

function openWithoutInlineStyles(terminal, container) {
  document.createElement = tag => Document.prototype.createElement.call(document, tag === 'style' ? STYLE_TAG : tag);
  try {
    terminal.open(container);
  } finally {
    delete document.createElement;
  }
}

function adoptStyles(container) {
  const sheets = new Map();
  const observer = new MutationObserver(() => {
    for (const style of container.querySelectorAll(STYLE_TAG)) {
      if (!sheets.has(style)) {
        sheets.set(style, new CSSStyleSheet());
        document.adoptedStyleSheets.push(sheets.get(style));
      }
      sheets.get(style).replaceSync(style.textContent);
    }
    // xterm sets 24-bit colors in style attributes, which the policy also blocks.
    for (const each of container.querySelectorAll('[style]')) {
      if (!each.style.length) each.style.cssText = each.getAttribute('style');
    }
  });
  observer.observe(container, { childList: true, subtree: true, characterData: true });
  return {
    disconnect() {
      observer.disconnect();
      const ownSheets = [...sheets.values()];
      document.adoptedStyleSheets = document.adoptedStyleSheets.filter(sheet => !ownSheets.includes(sheet));
    },
  };
}
