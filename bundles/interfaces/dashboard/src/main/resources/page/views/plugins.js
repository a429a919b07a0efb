import { h } from '../dom.js';
import { rangeLinks, sectionBody, sectionsOf } from '../sections.js';

const loading = () => h('p', { class: 'none' }, 'Loading…');

export function pluginPanels() {
  const sections = sectionsOf('plugins');
  return [
    h('header', { class: 'title' }, h('h1', null, 'Plug-ins')),
    sections?.map(section => h('section', null, h('h2', null, section.title), sectionBody(section))) ?? loading(),
    sections?.length === 0 && h('p', { class: 'none' }, 'The swarm has no plug-ins.'),
  ];
}

/** A plug-in's own page. */
export function pluginPage(_, [name = '', subject = '']) {
  const sections = sectionsOf(`pages/${name}`, subject);
  if (!sections) return loading();
  if (!sections.length) return h('div', { class: 'empty-page' }, h('h1', null, 'Page not found'), h('p', null, 'The plug-in of this page may be stopped.'));
  const hasSeries = sections.some(({ rows, charts }) => charts.length || rows[0]?.cells.some(cell => cell.trend));
  return [
    h('header', { class: 'title' }, h('h1', null, subject || sections[0].title), hasSeries && rangeLinks()),
    sections.filter(({ rows, charts, error }, i) => !i || rows.length || charts.length || error)
      .map((section, i) => h(i ? 'section' : 'div', null, sectionBody(section))),
  ];
}
