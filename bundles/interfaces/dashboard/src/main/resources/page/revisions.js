// The revisions of a service or a stack, and the rollbacks to them.

import { commandButton } from './actions.js';
import { commandOutput, parseRows, quote } from './commands.js';
import { relativeTime } from './components.js';
import { h } from './dom.js';

const POLL_INTERVAL = 3_000;

/** The commands of a rollback. Without a number, the target is the previous revision. */
export function rollbackCommands(noun, name, number) {
  const command = mode => () => quote(noun, 'rollback', mode, ...(number ? ['--to', String(number)] : []), name);
  return { preview: command('--dry-run'), line: command('--detach'), subject: () => ({ [noun]: name }) };
}

export const rollbackButton = (noun, name, number) =>
  commandButton(number ? 'Roll back to this revision' : 'Roll back', {
    title: `Roll back ${name} to ${number ? `revision ${number}` : 'its previous revision'}?`,
    submitLabel: 'Roll back',
    ...rollbackCommands(noun, name, number),
  });

/** A shell command in a change can have semicolons too. */
const OBJECT_SEPARATOR = /; (?=[\w.-]+: |[a-z]+-(?:add|rm) )/;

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
  }, out => parseRows(out).some(row => row.Result === 'In progress') && POLL_INTERVAL);
