// The sections that plug-ins add to pages. They are not part of the state stream, so a slow plug-in delays nothing else.

import { commandButton } from './actions.js';
import { chart, deployList } from './chart.js';
import { statusBadge, table, withRelativeTimes } from './components.js';
import { quote } from './commands.js';
import { h } from './dom.js';
import { pluralize } from './format.js';
import { live } from './state.js';
import { sessionUrl } from './stream.js';

const POLL_INTERVAL = 2_000;
const RANGES = ['15m', '1h', '6h', '24h'];
const BARS = '▁▂▃▄▅▆▇█';

/** The pages of plug-ins, and whether the page "Plug-ins" has content. */
export const pluginPages = { pages: [], hasPanels: false };

let wanted = '';
let loaded = {};
let timer;

const selectedRange = () => RANGES.find(range => range === new URLSearchParams(location.search).get('range')) ?? RANGES[0];

/** Returns the sections of a page, or undefined until they are loaded. Polls the page that was last asked for. */
export function sectionsOf(page, subject = '') {
  const query = new URLSearchParams({ page, subject, range: selectedRange() }).toString();
  if (query !== wanted) {
    wanted = query;
    poll();
  }
  return loaded.query === query ? loaded.sections : undefined;
}

async function poll() {
  clearTimeout(timer);
  const query = wanted;
  if (!document.hidden && live.connection === 'connected') {
    const result = await fetch(sessionUrl(`/panels?${query}`), { signal: AbortSignal.timeout(10_000) })
      .then(response => (response.ok ? response.json() : null)).catch(() => null);
    if (query !== wanted) return;
    if (result) Object.assign(pluginPages, { pages: result.pages, hasPanels: result.hasPanels });
    loaded = { query, sections: result?.sections ?? [{ title: 'Plug-ins', error: 'Cannot load the content of plug-ins. Retrying.', rows: [], charts: [] }] };
    dispatchEvent(new Event('redraw'));
  }
  clearTimeout(timer);
  timer = setTimeout(poll, POLL_INTERVAL);
}

/** Shows the sections that have content. */
export function sectionList(sections = []) {
  const firstWithCharts = sections.find(section => section.charts.length);
  return sections.filter(({ rows, charts, error }) => rows.length || charts.length || error).map((section, i) =>
    h('section', { key: `section ${i}` },
      h('header', { class: 'section-title' },
        h('h2', null, section.path ? h('a', { href: `/${section.path}` }, section.title) : section.title),
        section === firstWithCharts && rangeLinks()),
      sectionBody(section, section === firstWithCharts)));
}

export const rangeLinks = () =>
  h('nav', { class: 'ranges', 'aria-label': 'Time range' }, RANGES.map(range =>
    h('a', { href: `?range=${range}`, 'aria-current': range === selectedRange() ? 'true' : undefined }, range)));

export function sectionBody({ title, path, columns, rows, omittedRows, charts, error }, listsMarkers = true) {
  if (error) return h('p', { class: 'error' }, error);
  const allColumns = columns.map((heading, i) => [heading, row => row.cells[i] && cell(row.cells[i])]);
  if (rows.some(row => row.actions.some(actionButton))) {
    allColumns.push(['', row => h('div', { class: 'buttons' }, row.actions.map(actionButton)), 'last']);
  }
  const more = `${pluralize(omittedRows, 'more row')}`;
  return [
    (rows.length > 0 || !charts.length) && table(title, allColumns, rows, 'There are no entries.'),
    omittedRows > 0 && h('p', { class: 'muted more' }, path && location.pathname !== `/${path}` ? h('a', { href: `/${path}` }, more) : `${more} not shown.`),
    charts.length > 0 && h('div', { key: 'charts', class: 'charts' }, charts.map(chart)),
    listsMarkers && deployList(charts[0]?.markers ?? []),
  ];
}

/** Shows the name, the state and the actions of a row outside its table. */
export const inlineRow = ({ columns, path }, { cells, actions }) =>
  h('div', { class: 'buttons inline-row' },
    h(path ? 'a' : 'span', { href: path ? `/${path}` : undefined }, `${columns[0]} ${cells[0].text}`),
    cells.filter(({ state }) => state !== 'none').map(cell),
    actions.map(actionButton));

const actionButton = ({ label, command }) => commandButton(label, { title: label, line: () => quote(...command), query: wanted });

function cell({ text, state, link, trend }) {
  const content = withRelativeTimes(text);
  if (link.length) return h('a', { href: `/${link.filter(Boolean).map(encodeURIComponent).join('/')}` }, content);
  if (state !== 'none') return statusBadge({ kind: state, label: text });
  return trend ? h('span', { class: 'trend' }, sparkline(trend), content) : content;
}

/** Draws the characters of a text sparkline, which fonts render unevenly. */
const sparkline = bars =>
  h('svg', { viewBox: `0 0 ${bars.length} ${BARS.length}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    h('path', { d: [...bars].map((bar, x) => (BARS.includes(bar) ? `M${x} ${BARS.length}v-${BARS.indexOf(bar) + 0.5}h1V${BARS.length}z` : '')).join('') }));
