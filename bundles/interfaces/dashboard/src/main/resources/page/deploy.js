// The dialog that deploys a stack from a Compose file.

import { checkbox, commandButton, flagsField, formField } from './actions.js';
import { quote } from './commands.js';
import { h } from './dom.js';

/** The position in a message about standard input, such as "-:12:7: ". */
const POSITION = /(?<=^|\s)-:(?:(\d+):\d+:)? /;

const editor = () => document.querySelector('dialog textarea');

const command = ({ stack = '', prune, flags = '' }, ...mode) =>
  `${quote('stack', 'deploy', ...mode, ...(prune ? ['--prune'] : []), '-c', '-', stack.trim() || 'NAME')} ${flags}`.trim();

/** @param name the stack to update; empty for a new stack */
export const deployButton = (label, name = '') =>
  commandButton(label, {
    title: name ? `Deploy ${name}` : 'Deploy a stack',
    submitLabel: 'Deploy',
    fields: ({ stack }) => [
      formField('Stack name', 'stack', { value: name, required: true, readonly: Boolean(name) }),
      h('label', { class: 'field' }, h('span', null, 'Compose file'),
        h('textarea', { name: 'file', required: true, rows: 12, wrap: 'off', spellcheck: 'false', autocapitalize: 'off', oninput: event => event.target.setCustomValidity('') }),
        h('small', null, 'If the file needs other files, such as .env or a build context, run ',
          h('code', null, `skep stack deploy ${stack?.trim() || 'NAME'}`), ' in the project’s directory instead.')),
      h('input', { type: 'file', 'aria-label': 'Upload a Compose file', onchange: upload }),
      checkbox('Remove services that are not in the file (--prune)', 'prune'),
      flagsField('stack deploy', '--rollback-on-failure --profile tools'),
    ],
    preview: values => command(values, '--dry-run'),
    line: command,
    subject: ({ stack }) => ({ stack: stack.trim() }),
    input: ({ file = '' }) => file,
    renderText: withLineLink,
    nextLink: ({ stack }) => h('a', { href: `/stacks/${encodeURIComponent(stack.trim())}` }, 'Open the stack'),
  });

function upload({ target }) {
  const [file] = target.files;
  if (!file) return;
  const reader = new FileReader();
  reader.onloadend = () => {
    const field = editor();
    field.value = reader.result ?? '';
    field.dispatchEvent(new Event('input', { bubbles: true }));
    if (reader.error) field.setCustomValidity(`Cannot read ${file.name}: ${reader.error.message}`);
    else if (field.value.includes('\ufffd')) field.setCustomValidity(`${file.name} is not UTF-8 or UTF-16 text. Save the file as UTF-8.`);
    field.reportValidity();
    // Otherwise the browser reports no change when the user selects the corrected file.
    target.value = '';
  };
  reader.readAsText(file);
}

function withLineLink(text) {
  const match = POSITION.exec(text);
  if (!match) return text;
  const link = match[1] && [h('button', { type: 'button', class: 'link', onclick: () => selectLine(Number(match[1])) }, `line ${match[1]}`), ': '];
  return [text.slice(0, match.index), link, text.slice(match.index + match[0].length)];
}

function selectLine(number) {
  const field = editor();
  const lines = field.value.split('\n');
  const start = lines.slice(0, number - 1).reduce((length, line) => length + line.length + 1, 0);
  field.focus();
  field.setSelectionRange(start, start + (lines[number - 1]?.length ?? 0));
  field.scrollTop = (field.scrollHeight * (number - 1)) / lines.length - field.clientHeight / 2;
}
