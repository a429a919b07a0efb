import { h } from '../dom.js';
import { emptyList, filterInput, matchesFilter, relativeTime } from '../components.js';
import { capitalize } from '../format.js';

/** Describes an event's changes, such as "state running → failed". */
const describeChanges = ({ changes }) => Object.entries(changes).map(([name, [before, after]]) => `${name} ${before ? `${before} → ` : ''}${after || 'none'}`).join(', ');

const ACTION_LABELS = { create: 'was created', update: 'was updated', remove: 'was removed', exec_start: 'started an exec session', exec_end: 'ended an exec session' };

const SECTIONS = { service: 'services', node: 'nodes', network: 'networks', task: 'tasks' };

function subject({ type, id, name, action }) {
  // A task's name ends with its ID, which is not useful here.
  const shortName = name.replace(`.${id}`, '');
  if (!SECTIONS[type] || action === 'remove') return shortName;
  return h('a', { href: `/${SECTIONS[type]}/${encodeURIComponent(type === 'task' ? id : name)}` }, shortName);
}

export function eventList({ events }, _, query) {
  const filter = query.get('q') ?? '';
  const matching = events.filter(event => matchesFilter(filter, event.type, event.name, event.action, describeChanges(event)));
  return [
    h('header', { class: 'title' }, h('h1', null, 'Events'), filterInput('Filter by type, name or action', filter)),
    matching.length
      ? h('ol', { class: 'events' }, matching.map(event =>
          h('li', { key: event.number },
            relativeTime(event.time),
            h('span', { class: 'muted' }, capitalize(event.type)),
            h('span', null, subject(event), ' ', describeChanges(event) || ACTION_LABELS[event.action] || event.action))))
      : emptyList(events.length ? 'No events match the filter.' : 'No events since this manager started, or the plug-in "events" is disabled.'),
  ];
}
