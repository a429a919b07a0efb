// Entry point: routing, the navigation bar and sign-in.

import { closeDialogs } from './actions.js';
import { errorOf, post } from './commands.js';
import { h, render } from './dom.js';
import { connect, live } from './state.js';
import { highlightService, refreshTimes, relativeTime, statusDetails } from './components.js';
import { openSearch } from './search.js';
import { pluginPages, sectionsOf } from './sections.js';
import { pluralize } from './format.js';
import { eventList } from './views/events.js';
import { networkDetail, networkList } from './views/networks.js';
import { volumeList } from './views/volumes.js';
import { nodeDetail, nodeList } from './views/nodes.js';
import { overview } from './views/overview.js';
import { pluginPage, pluginPanels } from './views/plugins.js';
import { serviceDetail } from './views/service.js';
import { serviceList } from './views/services.js';
import { stackDetail, stackList } from './views/stacks.js';
import { taskDetail, taskList } from './views/tasks.js';

/** The title, list view and detail view for each first path segment. */
const VIEWS = {
  '': ['Overview', overview],
  services: ['Services', serviceList, serviceDetail],
  stacks: ['Stacks', stackList, stackDetail],
  nodes: ['Nodes', nodeList, nodeDetail],
  tasks: ['Tasks', taskList, taskDetail],
  networks: ['Networks', networkList, networkDetail],
  volumes: ['Volumes', volumeList],
  events: ['Events', eventList],
  plugins: ['Plug-ins', pluginPanels],
  pages: ['Plug-ins', pluginPage],
};

/** The same path as in icon.svg, inlined so that it follows the theme. */
const LOGO_PATH = 'M12 4h8a3 3 0 0 1 0 6h-8a3 3 0 0 1 0-6zM9 11.500h14a3.500 3.500 0 0 1 0 7H9a3.500 3.500 0 0 1 0-7zM6.500 20h19a4 4 0 0 1 0 8H19v-2a3 3 0 0 0-6 0v2H6.500a4 4 0 0 1 0-8z';

const header = document.getElementById('top');
const main = document.getElementById('main');
const connectionBanner = document.getElementById('connection');
const announcer = document.getElementById('announcer');

let signInError = '';

/** Decodes a path segment. A URL that was typed by hand may be malformed. */
function decodeSegment(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function draw() {
  const [, section = '', ...rest] = location.pathname.split('/').map(decodeSegment);
  const [title, listView, detailView] = VIEWS[section] ?? ['Not found', () => h('div', { class: 'empty-page' }, h('h1', null, 'Page not found'), h('p', null, h('a', { href: '/' }, 'Overview')))];
  const ownPage = section === 'pages' && pluginPages.pages.find(page => page.path === `pages/${rest[0]}`);
  const subject = ownPage ? rest[1] : (VIEWS[section] && live[section]?.find(each => each.id === rest[0])?.name) || rest[0];
  document.title = `${subject ? `${subject} – ` : ''}${ownPage?.title ?? title} – Skep`;
  render(header, navigationBar(ownPage?.path ?? section));
  render(connectionBanner, signInError && h('p', null, signInError), live.readAt > 0 && live.outdated && outdatedBanner());
  main.classList.toggle('stale', live.readAt > 0 && live.outdated !== '');
  if (live.connection === 'signedOut') closeDialogs();
  if (live.connection === 'signedOut') render(main, h('div', { key: 'out' }, signInPage()));
  else if (!live.readAt) render(main, h('div', { key: 'unknown' }, unknownStatePage()));
  else render(main, h('div', { key: section + (rest[0] ?? '') + (ownPage ? subject : '') }, (rest[0] && detailView ? detailView : listView)(live, rest, new URLSearchParams(location.search))));
  // Pages without sections need only the list of the plug-ins' pages.
  const hasSections = ['', 'plugins', 'pages'].includes(section) || (['services', 'nodes', 'stacks'].includes(section) && rest[0]);
  if (live.readAt && !hasSections) sectionsOf('none');
  announceNewProblems();
}

/** Returns [path, title] for each tab. The pages of plug-ins come last, and the logo links to the overview. */
function navigationLinks() {
  const builtIn = Object.entries(VIEWS).map(([path, [title]]) => [path, title])
    .filter(([path]) => path !== '' && path !== 'pages' && (path !== 'plugins' || pluginPages.hasPanels));
  return [...builtIn, ...pluginPages.pages.map(({ path, title }) => [path, title])];
}

const navigationBar = section => [
  h('a', { class: 'brand', href: '/', title: 'Overview', 'aria-current': section === '' ? 'page' : undefined }, h('svg', { viewBox: '0 0 32 32', 'aria-hidden': 'true' }, h('path', { d: LOGO_PATH })), 'Skep'),
  h('nav', { 'aria-label': 'Views' }, live.me.user && navigationLinks().map(([path, title]) =>
    h('a', { href: `/${path}`, 'aria-current': path === section ? 'page' : undefined }, title))),
  live.me.user && h('button', { type: 'button', class: 'find', onclick: () => openSearch(navigate) }, 'Search', h('kbd', null, '/')),
  h('button', { type: 'button', class: 'theme', title: 'Toggle dark mode', 'aria-label': 'Toggle dark mode', onclick: toggleTheme },
    h('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, h('path', { d: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm0 1.600v10.800A5.400 5.400 0 0 1 8 2.600z' }))),
  live.me.user && h('button', { type: 'button', class: 'me', title: 'Sign out', onclick: signOut }, live.me.user, h('small', null, live.me.role)),
];

function toggleTheme() {
  const root = document.documentElement;
  const dark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = dark ? 'light' : 'dark';
  localStorage.setItem('skep.theme', root.dataset.theme);
  announceTheme();
}

const announceTheme = () => dispatchEvent(new Event('theme'));
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', announceTheme);

const signOut = () => confirm(`Sign out ${live.me.user}?`) && post('/leave').then(async response => (response.ok ? location.assign('/') : alert(`You are still signed in: ${await errorOf(response)}`)));

const signInPage = () =>
  h('div', { class: 'empty-page' },
    h('h1', null, 'You are not signed in'),
    h('p', null, 'Run this command on a manager and open the URL that it prints:'),
    h('pre', { class: 'code-block' }, 'skep ui'),
    h('p', { class: 'muted' }, 'The URL can be used once and expires after one minute.'));

const outageDetails = () => live.connection === 'connected' && live.swarm.outdated && statusDetails(live.swarm.status);

const outdatedBanner = () =>
  h('div', null,
    h('p', null, h('strong', null, `${live.outdated}.`), ' This page shows old data, from ', relativeTime(live.readAt), live.connection === 'lost' ? '. Reconnecting.' : '.'),
    outageDetails());

const unknownStatePage = () =>
  live.outdated
    ? h('div', { class: 'empty-page' }, h('h1', null, live.outdated), h('p', null, 'The state of the swarm is unknown.'), outageDetails())
    : h('p', { class: 'none' }, 'Loading…');

/** Announces new problems, and no other changes, to screen readers. */
let announcedProblems;
function announceNewProblems() {
  if (!live.readAt) return;
  const problems = new Map(live.swarm.problems.map(each => [each.key, `${each.service ?? each.node?.name ?? ''} ${each.summary}`]));
  const newProblems = announcedProblems ? [...problems].filter(([key]) => !announcedProblems.has(key)).map(([, text]) => text) : [];
  if (newProblems.length) announcer.textContent = newProblems.length > 3 ? `${pluralize(newProblems.length, 'new problem')}` : newProblems.join('. ');
  announcedProblems = problems;
}

function navigate(url) {
  closeDialogs();
  signInError = '';
  const samePage = url.split('?')[0] === location.pathname;
  if (url !== location.pathname + location.search) history.pushState(null, '', url);
  draw();
  if (samePage) return;
  scrollTo(0, 0);
  main.focus({ preventScroll: true });
}

let drawScheduled = false;
function scheduleDraw() {
  if (drawScheduled) return;
  drawScheduled = true;
  requestAnimationFrame(() => {
    drawScheduled = false;
    draw();
  });
}

addEventListener('popstate', () => {
  closeDialogs();
  draw();
});
addEventListener('redraw', scheduleDraw);
addEventListener('click', event => {
  const link = event.target.closest?.('a[href]');
  if (!link || event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  if (link.origin !== location.origin || link.hash) return;
  event.preventDefault();
  navigate(link.pathname + link.search);
});
addEventListener('keydown', event => {
  if (event.key !== '/' || !live.me.user || event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea, dialog, .screen')) return;
  event.preventDefault();
  openSearch(navigate);
});
['pointerover', 'pointerout', 'focusin', 'focusout'].forEach(type => main.addEventListener(type, highlightService));
setInterval(refreshTimes, 5_000);

/** Signs in with the single-use token at the end of the URL that "skep ui" prints. */
async function signIn() {
  const token = location.hash.slice(1);
  if (!token) return;
  history.replaceState(null, '', location.pathname);
  const response = await post('/enter', token).catch(() => null);
  if (response?.ok) {
    localStorage.setItem('skep.place', response.headers.get('Skep-Place'));
    signInError = '';
  } else if (response?.status === 401) {
    signInError = 'The sign-in URL was refused, because it has been used or has expired. Run “skep ui” again.';
  } else {
    signInError = `Cannot sign in: ${response ? await errorOf(response) : 'skepd does not respond'}`;
  }
  scheduleDraw();
}

// The skip link would otherwise put its target where the token belongs.
document.querySelector('.skip').onclick = event => {
  event.preventDefault();
  main.focus();
};
addEventListener('hashchange', () => signIn().then(connect));
draw();
signIn().then(connect);
