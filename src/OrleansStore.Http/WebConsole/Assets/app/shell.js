// The frame around all pages: the menu, the health of the store, the user and the theme.
import { session } from '../api/session.js';
import { monitor } from '../monitor/monitor.js';
import { inform } from '../ui/dialogs.js';
import { h, update } from '../ui/dom.js';
import { icon } from '../ui/icons.js';
import { toasts } from '../ui/notices.js';
import { currentTheme, nextTheme } from '../ui/theme.js';
import { button, hrefOf } from '../ui/widgets.js';
import { showLogin } from './login.js';
import { listenForShortcuts, showShortcuts } from './shortcuts.js';

const SUMMARIES = { good: 'Healthy', info: 'Healthy, with notes', warning: 'Needs attention', critical: 'Critical', unknown: 'No connection' };

// The reload leaves nothing of the user's data in the page.
async function logOut() {
  if (!await session.logOut()) {
    const text = 'Without a majority, the store could not revoke the login. A copy of its cookie would work until it expires.';
    await inform('This browser is logged out', h('p', {}, text));
  }

  location.reload();
}

export function createShell(pages) {
  const main = h('main', { tabindex: -1 });
  const links = pages.map(page => h('a', { href: hrefOf(page.id) }, icon(page.icon), page.title));
  const [health, place, user, theme] = [h('div.health', { role: 'status' }), h('small'), h('div.user'), h('div')];
  let title = '';

  function showHealth() {
    const level = monitor.state?.health.level;
    const isAlert = level && !['good', 'info'].includes(level);
    update(health, level && h(`a.pill.${level}`, { href: hrefOf('overview') }, icon(level), h('span', {}, SUMMARIES[level])));
    update(place, monitor.state?.status && `through ${monitor.state.status.datacenter}`);
    document.title = [isAlert && SUMMARIES[level], title, 'OrleansStore'].filter(Boolean).join(' · ');
    const [link, address] = [document.querySelector('link[rel=icon]'), isAlert ? 'icon-alert.svg' : 'icon.svg'];
    if (link.getAttribute('href') !== address) {
      link.setAttribute('href', address);
    }
  }

  function showTheme() {
    const change = () => {
      try {
        nextTheme();
      } finally {
        showTheme();
      }
    };
    const text = `Theme: ${currentTheme()}`;
    const hasFocus = theme.contains(document.activeElement);
    update(theme, button([icon('theme'), h('span', {}, text)], change, { kind: 'quiet', label: text }));
    if (hasFocus) {
      theme.firstChild.focus();
    }
  }

  function showUser() {
    const [text, action] = session.isAnonymous ? ['Log in', showLogin] : [`Log out ${session.caller.user}`, logOut];
    update(user, button([icon('user'), h('span', {}, text)], action, { kind: 'quiet', label: text }));
  }

  function select(page, { keyspace }) {
    pages.forEach((each, i) => {
      links[i].ariaCurrent = each === page ? 'page' : null;
      if (page.hasKeyspace && each.hasKeyspace) {
        links[i].href = hrefOf(each.id, { keyspace });
      }
    });
    const link = links[pages.indexOf(page)];
    link.parentElement.scrollLeft = link.offsetLeft - link.parentElement.clientWidth / 3;
    title = page.title;
    showHealth();
  }

  const sidebar = h('aside.sidebar', {},
    h('div.brand', {}, h('img', { src: 'icon.svg', alt: '' }), h('div', {}, h('strong', {}, 'OrleansStore'), place)),
    health,
    h('nav', { 'aria-label': 'Pages' }, pages.map((page, i) => [page.group && h('span.group', {}, page.group), links[i]])),
    h('div.tools', {}, button([h('kbd', {}, '?'), 'Shortcuts'], () => showShortcuts(pages), { kind: 'quiet.wide' }), theme, user));
  showTheme();
  monitor.subscribe(showHealth);
  listenForShortcuts(pages, page => links[pages.indexOf(page)].click());
  return { elements: [button('Skip to the content', () => main.focus(), { kind: 'skip' }), sidebar, main, toasts], main, select, showUser };
}
