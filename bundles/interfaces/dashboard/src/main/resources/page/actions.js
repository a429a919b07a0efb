// The dialogs of actions. Each builds a command line from its fields, and shows the line, so that users learn the CLI.

import { hasRole, outputBlock, runCommand } from './commands.js';
import { h, render } from './dom.js';
import { live } from './state.js';

/**
 * A button that opens a dialog. These members of the action get the values of the fields:
 * fields returns the content, line the command, preview a command whose output the user confirms, subject the
 * { service } or { stack } that must not change after the preview, and input the standard input of both commands.
 * An action with input loads its preview on request.
 */
export const commandButton = (label, { role = 'operator', ...action }) =>
  hasRole(role) && h('button', { type: 'button', onclick: () => openCommandDialog({ submitLabel: label, ...action }) }, label);

export const closeDialogs = () => document.querySelectorAll('dialog').forEach(dialog => dialog.close());

function openCommandDialog({ title, fields = () => [], line, preview: previewLine, subject, input, submitLabel, query, renderText, nextLink }) {
  const dialog = document.createElement('dialog');
  const controller = new AbortController();
  const values = () => Object.fromEntries(new FormData(dialog.querySelector('form') ?? undefined));
  // While a command runs, the fields are inert, so their values stay the same.
  let running = false;
  let preview;
  let result;
  let notice = '';
  const previewKey = () => JSON.stringify([previewLine(values()), input?.(values())]);
  const needsPreview = () => previewLine && (preview?.key !== previewKey() || preview.status !== 0);
  const isDone = () => result?.status === 0;
  const run = (commandLine, options) => runCommand(commandLine, { input: input?.(values()), query: query ?? new URLSearchParams(subject?.(values())), signal: controller.signal, ...options });

  const loadPreview = async () => {
    preview = { key: previewKey(), line: previewLine(values()) };
    draw();
    Object.assign(preview, await run(preview.line));
  };
  const execute = async () => {
    running = true;
    result = { lines: [] };
    draw();
    result = await run(line(values()), { preview, onLine: lines => {
      result = { lines };
      draw();
    } });
    running = false;
    if (result.changed) {
      result = undefined;
      notice = 'The command did not run, because the swarm has changed. Check the new preview, and confirm again.';
      await loadPreview();
    } else if (isDone() && !nextLink && !result.lines.some(each => 'err' in each)) {
      dialog.close();
    } else if (input) {
      // A release that has failed may have changed the stack.
      preview = undefined;
    }
  };
  const submit = async event => {
    event.preventDefault();
    notice = '';
    result = undefined;
    await (needsPreview() ? loadPreview() : execute());
    draw();
    dialog.querySelector('.buttons').scrollIntoView({ block: 'nearest' });
    if (isDone()) dialog.querySelector('button.main').focus();
  };

  const draw = () => {
    const loading = preview && !preview.lines;
    render(dialog,
      h('form', { onsubmit: submit, oninput: draw },
        h('h2', null, title),
        h('div', { class: 'fields', inert: running, hidden: isDone() }, fields(values())),
        h('p', { class: 'command' }, h('span', { class: 'muted' }, 'Equivalent command'), h('code', null, `skep ${line(values())}`)),
        h('p', { class: 'error', role: 'alert' }, notice || live.outdated),
        h('div', { class: 'output', role: 'status' },
          loading && h('p', { class: 'muted' }, 'Loading the preview…'),
          !loading && !isDone() && !running && preview && preview.key === previewKey() && outputBlock(preview.lines, renderText),
          result?.lines.length > 0 && outputBlock(result.lines, renderText),
          running && h('p', { class: 'muted' }, 'Cancel stops the command, but does not undo a change that the command has already made.'),
          isDone() && h('p', null, 'The command has succeeded. ', nextLink?.(values()))),
        h('div', { class: 'buttons' },
          !isDone() && h('button', { key: 'cancel', type: 'button', onclick: () => dialog.close() }, 'Cancel'),
          isDone()
            ? h('button', { key: 'close', type: 'button', class: 'main', onclick: () => dialog.close() }, 'Close')
            : h('button', { key: 'submit', class: 'main', disabled: running || Boolean(loading) }, running ? 'Working…' : !loading && needsPreview() ? 'Preview' : submitLabel))));
  };
  dialog.classList.toggle('large', Boolean(input));
  document.body.append(dialog);
  addEventListener('redraw', draw, { signal: controller.signal });
  dialog.onclose = () => {
    controller.abort();
    dialog.remove();
  };
  // The second pass has the initial values of the fields.
  draw();
  draw();
  dialog.showModal();
  dialog.querySelector('input:not([type=checkbox])')?.select();
  if (previewLine && !input) loadPreview().then(draw);
}

export const formField = (label, name, props = {}, hint) =>
  h('label', { class: 'field' }, h('span', null, label), h('input', { name, spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off', ...props }), hint && h('small', null, hint));

export const checkbox = (label, name) => h('label', null, h('input', { type: 'checkbox', name }), ` ${label}`);

/** A field whose text becomes part of the command line, so the shell's rules for quotes apply. */
export const flagsField = (command, placeholder) => formField('Additional flags', 'flags', { placeholder }, `Flags of “${command}”, with quotes as in the shell`);
