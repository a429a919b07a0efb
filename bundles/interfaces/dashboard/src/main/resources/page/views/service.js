import { commandButton, flagsField, formField } from '../actions.js';
import { commandOutput, hasRole, quote } from '../commands.js';
import { dataTable } from '../data.js';
import { h } from '../dom.js';
import { archivedLogs, logViewer } from '../logs.js';
import { activeTasks, networkLink, notFound, progressBar, propertyList, relativeTime, stackLink, statusBadge, statusDetails, statusNotice, taskTable, withRelativeTimes } from '../components.js';
import { capitalize, pluralize, stripDigest } from '../format.js';
import { portLinks } from '../ports.js';
import { revisionList, rollbackButton, rollbackCommands } from '../revisions.js';
import { sectionList, sectionsOf } from '../sections.js';
import { live } from '../state.js';

const TABS = { '': 'Overview', logs: 'Logs', history: 'History', settings: 'Inspect' };

export function serviceDetail({ services, networks }, [name, tab = '']) {
  const it = services.find(service => service.name === name) ?? services.find(service => service.id === name);
  if (!it) return tab === 'logs' ? archivedLogs('service', name) : notFound('service', name);
  const basePath = `/services/${encodeURIComponent(it.name)}`;
  // All tasks can run while a plug-in reports a problem, such as a failing route.
  const problem = sectionsOf('service', it.name)?.find(section => section.problem)?.problem;
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(problem && it.status.kind !== 'bad' ? { kind: 'bad', label: problem } : it.status), h('div', { class: 'buttons' }, actionButtons(it))),
    propertyList([
      ['Tasks', progressBar(it)],
      ['Image', h('span', { class: 'code' }, stripDigest(it.image))],
      ['Revision', h('a', { href: `${basePath}/history` }, String(it.revision))],
      ['Mode', it.mode === 'replicated' ? '' : it.mode],
      ['Addresses', it.ports.length ? portLinks(it) : ''],
      ['Networks', it.networks.map(id => networks.find(network => network.id === id)).filter(Boolean).map((network, i) => [i ? ', ' : '', networkLink(network)])],
      ['Stack', it.stack && stackLink(it.stack)],
      ['Updated', relativeTime(it.updated)],
    ]),
    it.canaries ? canaryNotice(it, problem) : statusNotice(it.status),
    h('nav', { key: 'tabs', class: 'tabs', 'aria-label': `Views of ${it.name}` }, Object.entries(TABS).map(([path, label]) =>
      h('a', { href: path ? `${basePath}/${path}` : basePath, 'aria-current': path === tab ? 'page' : undefined }, label))),
    { '': tasksTab, logs: view => h('div', { key: `logs ${view.id}`, mount: logViewer(view.name) }), history: historyTab, settings: inspectTab }[tab]?.(it) ?? notFound('page', tab),
  ];
}

/** The preview of an action without a dry run, which binds the action to the revision that the user has seen. */
const currentRevision = ({ name }) => ({
  subject: () => ({ service: name }),
  preview: () => quote('service', 'inspect', '--format', 'Current revision: {{.Revision}}, image {{index (split .Spec.TaskTemplate.ContainerSpec.Image "@") 0}}', name),
});

const canaryNotice = (it, problem) =>
  h('div', { key: 'canaries', class: `notice ${problem ? 'bad' : it.status.kind}` },
    it.update && h('p', null, withRelativeTimes(capitalize(it.update))),
    statusDetails(it.status),
    h('div', { class: 'buttons' },
      it.promotable && commandButton('Promote', {
        title: `Replace all old tasks of ${it.name}?`,
        ...currentRevision(it),
        line: () => quote('service', 'promote', '--detach', it.name),
      }),
      commandButton('Abort', {
        title: `Abort the update of ${it.name}?`,
        fields: () => h('p', null, live.services.find(({ id }) => id === it.id)?.canaries
          ? 'The canaries stop, and the old tasks keep running.'
          : 'The service has no canaries any more, so this command rolls back its current revision.'),
        ...rollbackCommands('service', it.name),
      })));

function actionButtons(it) {
  const image = stripDigest(it.image);
  return [
    it.mode === 'replicated' && commandButton('Scale', {
      title: `Scale ${it.name}`,
      fields: () => formField('Replicas', 'replicas', { type: 'number', min: 0, max: 100000, value: it.replicas, required: true }),
      ...currentRevision(it),
      line: ({ replicas = it.replicas }) => quote('service', 'scale', '--detach', `${it.name}=${replicas}`),
    }),
    commandButton('Update', {
      title: `Update ${it.name}`,
      fields: () => [
        formField('Image', 'image', { value: image }),
        formField('Set an environment variable', 'env', { placeholder: 'NAME=value' }),
        flagsField('service update', '--limit-memory 512M --env-add "GREETING=hello world"'),
      ],
      ...currentRevision(it),
      line: ({ image: newImage = '', env = '', flags = '' }) => {
        const imageFlag = newImage.trim() && newImage.trim() !== image ? ['--image', newImage.trim()] : [];
        return `${quote('service', 'update', '--detach', it.name, ...imageFlag, ...(env ? ['--env-add', env] : []))} ${flags}`.trim();
      },
    }),
    it.revision > 1 && !it.canaries && rollbackButton('service', it.name),
    commandButton('Restart', {
      title: `Restart all tasks of ${it.name}?`,
      fields: () => h('p', null, 'The tasks are replaced in a rolling update that follows the update settings of the service.'),
      ...currentRevision(it),
      line: () => quote('service', 'update', '--detach', '--force', it.name),
    }),
  ];
}

function tasksTab(it) {
  const showAll = new URLSearchParams(location.search).has('all');
  const now = activeTasks(it.tasks);
  const finished = it.tasks.length - now.length;
  const shown = showAll ? it.tasks : now;
  const without = shown.every(task => task.image === it.image) ? ['Image'] : [];
  const consoleColumn = ['', task => task.state === 'running' && h('a', { href: `/tasks/${task.id}/console` }, 'Console'), 'last'];
  return [
    sectionList(sectionsOf('service', it.name)),
    h('h2', { key: 'tasks' }, 'Tasks'),
    taskTable(`Tasks of ${it.name}`, shown, 'No running tasks.', { without, more: hasRole('operator') ? [consoleColumn] : [] }),
    finished > 0 && h('p', { class: 'more' }, h('a', { href: showAll ? '?' : '?all' }, showAll ? 'Hide finished tasks' : `Show ${pluralize(finished, 'finished task')}`)),
    dataTable([it], it.id),
  ];
}

const historyTab = it => revisionList('service', it.name, `${it.id} ${it.revision}`);

const inspectTab = it =>
  commandOutput(`settings ${it.id} ${it.revision}`, ['service', 'inspect', '--pretty', it.name], out => h('pre', { class: 'code-block' }, out.join('\n')));
