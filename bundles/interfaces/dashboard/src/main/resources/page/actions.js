// Actions that change the swarm. Each runs a shell command, so the user's role and the audit log apply.

import { h, render } from './dom.js';
import { live, sessionUrl } from './state.js';

const ROLES = ['viewer', 'operator', 'admin'];
const POLL_INTERVAL = 3_000;

export const hasRole = role => ROLES.indexOf(live.me.role) >= ROLES.indexOf(role);

/** Sends a POST request with the CSRF header, which other sites cannot set. */
export const post = (path, body = '', options = {}) =>
  fetch(sessionUrl(path), { method: 'POST', headers: { 'Skep-Page': '1' }, body, ...options });

/** Runs a shell command and returns its output. Throws the command's error message if it fails. */
export const runCommand = (...args) => runOnPage('', args).then(({ out }) => out);

/** @param query names the page whose section offers the command */
async function runOnPage(query, args) {
  const response = await post(`/run?${query}`, args.join('\0')).catch(() => {
    throw new Error('Cannot connect to skepd');
  });
  if (!response.ok) throw new Error((await response.text()) || `skepd returned HTTP ${response.status}`);
  const { status, out, err } = await response.json();
  if (status) throw new Error(err.replace(/^Error: /, '').trim() || `The command exited with status ${status}`);
  return { out, err };
}

/** Shows the output of a shell command. Runs the command again when the key changes, and while isPending accepts the output. */
export const commandOutput = (key, args, renderOutput, isPending = () => false) =>
  h('div', { key, mount: node => {
    const load = () => runOnPage('', args).then(
      ({ out, err }) => {
        render(node, renderOutput(out, err));
        if (isPending(out)) setTimeout(() => node.isConnected && load(), POLL_INTERVAL);
      },
      e => render(node, h('p', { class: 'error', role: 'alert' }, e.message), h('button', { type: 'button', class: 'more', onclick: load }, 'Retry')));
    render(node, h('p', { class: 'muted' }, 'Loading…'));
    load();
  } });

const shellQuote = arg => (/^[\w@%+=:,./-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", `'\\''`)}'`);

/** A button that opens a dialog. The dialog builds a shell command from its fields and shows it, so that users learn the CLI. */
export function commandButton(label, { title, fields = () => [], args, role = 'operator', submitLabel = label, query = '' }) {
  return hasRole(role) && h('button', { type: 'button', onclick: () => openCommandDialog(title, fields, args, submitLabel, query) }, label);
}

function openCommandDialog(title, fields, args, submitLabel, query) {
  const dialog = document.createElement('dialog');
  let errorMessage = '';
  let busy = false;
  const values = () => Object.fromEntries(new FormData(dialog.querySelector('form') ?? undefined));
  const buildArgs = () => args(values());
  const submit = async event => {
    event.preventDefault();
    busy = true;
    errorMessage = '';
    draw();
    try {
      await runOnPage(query, buildArgs());
      dialog.close();
    } catch (e) {
      errorMessage = e.message;
    }
    busy = false;
    draw();
  };
  const draw = () =>
    render(dialog,
      h('form', { method: 'dialog', onsubmit: submit, oninput: draw },
        h('h2', null, title),
        fields(values()),
        h('p', { class: 'command' }, h('span', { class: 'muted' }, 'Equivalent command'), h('code', null, `skep ${buildArgs().map(shellQuote).join(' ')}`)),
        h('p', { class: 'error', role: 'alert' }, errorMessage),
        h('div', { class: 'buttons' },
          h('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'),
          h('button', { class: 'main', disabled: busy }, busy ? 'Working…' : submitLabel))));
  document.body.append(dialog);
  dialog.onclose = () => dialog.remove();
  draw();
  draw();
  dialog.showModal();
  dialog.querySelector('input, button.main').focus();
}

export const formField = (label, name, props = {}, hint) =>
  h('label', { class: 'field' }, h('span', null, label), h('input', { name, spellcheck: 'false', autocomplete: 'off', ...props }), hint && h('small', null, hint));
