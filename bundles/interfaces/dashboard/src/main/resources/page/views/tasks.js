import { hasRole } from '../commands.js';
import { h } from '../dom.js';
import { taskConsole } from '../console.js';
import { archivedLogs, logViewer } from '../logs.js';
import { activeTasks, filterInput, matchesFilter, nodeLink, notFound, propertyList, relativeTime, serviceLink, statusBadge, statusNotice, taskTable } from '../components.js';
import { formatPort, stripDigest } from '../format.js';

export function taskList({ tasks }, _, query) {
  const filter = query.get('q') ?? '';
  const showAll = query.has('all');
  const matching = (showAll ? tasks : activeTasks(tasks)).filter(task => matchesFilter(filter, task.name, task.status.label, task.node?.name ?? '', task.image, task.id));
  const toggledQuery = new URLSearchParams(query);
  if (showAll) toggledQuery.delete('all');
  else toggledQuery.set('all', '');
  return [
    h('header', { class: 'title' }, h('h1', null, 'Tasks'), filterInput('Filter by service, node, image or state', filter)),
    taskTable('Tasks', matching, tasks.length ? 'No tasks match the filter.' : 'There are no tasks.'),
    h('p', { class: 'more' }, h('a', { href: `?${toggledQuery}` }, showAll ? 'Hide finished tasks' : 'Show finished tasks')),
  ];
}

export function taskDetail({ tasks }, [id, requestedTab]) {
  const tab = requestedTab ?? 'logs';
  const it = tasks.find(task => task.id === id);
  if (!it) return requestedTab === 'logs' ? archivedLogs('task', id) : notFound('task', id);
  const running = it.state === 'running';
  return [
    h('header', { class: 'title' }, h('h1', null, it.name), statusBadge(it.status)),
    propertyList([
      ['Service', it.service ? serviceLink(it.service) : it.of],
      ['Node', nodeLink(it.node)],
      ['Since', relativeTime(it.since)],
      ['Image', h('span', { class: 'code' }, stripDigest(it.image))],
      ['Addresses', Object.values(it.attached).flat().join(', ')],
      ['Ports', it.ports.map(formatPort).join(', ')],
      ['Exit code', it.exit || ''],
      ['ID', h('span', { class: 'code' }, it.id)],
    ]),
    statusNotice(it.status.details.length || !it.error ? it.status : { ...it.status, details: [it.error] }),
    h('nav', { key: 'tabs', class: 'tabs', 'aria-label': `Views of ${it.name}` },
      h('a', { href: `/tasks/${it.id}`, 'aria-current': tab === 'logs' ? 'page' : undefined }, 'Logs'),
      running && hasRole('operator') && h('a', { href: `/tasks/${it.id}/console`, 'aria-current': tab === 'console' ? 'page' : undefined }, 'Console')),
    tab === 'console'
      ? hasRole('operator')
        ? h('div', { key: `console ${it.id}`, mount: taskConsole(it.id) })
        : h('p', { class: 'none' }, 'The console requires the operator role.')
      : h('div', { key: `logs ${it.id}`, mount: logViewer(it.id) }),
  ];
}
