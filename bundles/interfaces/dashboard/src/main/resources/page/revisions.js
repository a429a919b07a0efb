// The revisions of a service or a stack, and the rollbacks to them.

import { commandButton, commandOutput } from './actions.js';
import { relativeTime } from './components.js';
import { h } from './dom.js';

/** A button whose dialog shows the dry run of the rollback. Without a number, the target is the previous revision. */
export function rollbackButton(noun, name, number) {
  const args = (mode, { force }) => [noun, 'rollback', mode, ...(number ? ['--to', String(number)] : []), ...(force ? ['--force'] : []), name];
  return commandButton(number ? 'Roll back to this revision' : 'Roll back', {
    title: `Roll back ${name} to ${number ? `revision ${number}` : 'its previous revision'}?`,
    submitLabel: 'Roll back',
    fields: values => [
      commandOutput(`preview ${values.force}`, args('--dry-run', values), (out, warnings) => h('pre', { class: 'code-block' }, warnings + out)),
      !number && h('label', { key: 'force' }, h('input', { type: 'checkbox', name: 'force' }), ' Overwrite later changes (--force)'),
    ],
    args: values => args('--detach', values),
  });
}

/** A shell command in a change can have semicolons too. */
const OBJECT_SEPARATOR = /; (?=[\w.-]+: |[a-z]+-(?:add|rm) )/;

const parseRows = out => out.split('\n').filter(Boolean).map(line => JSON.parse(line));
const parseTime = text => Date.parse(text.replace(/^(\S+) (\S+) ([+-]\d{4}).*/, '$1T$2$3')) || Date.parse(text);

/** @param version changes when the list must be loaded again */
export const revisionList = (noun, name, version) =>
  commandOutput(`history ${name} ${version}`, [noun, 'history', '--no-trunc', '--format', 'json', name], out => {
    const revisions = parseRows(out).map(row => ({ ...row, number: parseInt(row.Revision, 10) }));
    const newest = Math.max(...revisions.map(({ number }) => number));
    return h('ol', { class: 'history' }, revisions.map(({ number, CreatedAt, By, Commit, Result, Change }) =>
      h('li', { key: number },
        h('span', { class: 'number' }, number),
        h('div', null,
          Result && h('p', null, Result),
          h('p', { class: 'muted' }, relativeTime(parseTime(CreatedAt)), By && ` by ${By.replace(/ from \S+$/, '')}`, Commit && `, commit ${Commit.slice(0, 7)}`, number === newest && ', current'),
          h('ul', { class: 'changes' }, Change.split(noun === 'stack' ? OBJECT_SEPARATOR : ', ').map(text => h('li', null, h('code', null, text))))),
        number !== newest && rollbackButton(noun, name, number))));
  }, out => parseRows(out).some(row => row.Result === 'In progress'));
