import { call, get } from '../api/http.js';
import { session } from '../api/session.js';
import { confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { list, number, time } from '../ui/format.js';
import { notice, problem, toast } from '../ui/notices.js';
import { badge, button, card, code, heading, keepFresh, muted, region, table } from '../ui/widgets.js';
import { credentialsCard } from './credentials.js';
import { rolesCard } from './roles.js';
import { usersCard } from './users.js';

const MODES = {
  off: ['warning', 'The store serves every request. Anyone who can reach it can read and change all data.'],
  audit: ['warning', 'The store serves every request, and lists those that mode on would refuse.'],
  on: ['good', 'The store refuses every request whose caller lacks the right.'],
};

const REFUSALS = [
  ['Would be refused', entry => entry.user ?? muted('bad credential')],
  ['Missing right', entry => entry.right],
  ['Keys', entry => entry.keyspace && code(`${entry.keyspace}: ${entry.prefix ?? ''}`), 'main'],
  ['Last seen', entry => time(entry.lastSeen), 'wide.number'],
  ['Requests', entry => number(entry.count), 'number'],
];

function modeCard(status, changing) {
  const switchTo = mode => changing(async () => {
    const submit = () => call('PUT', 'v1/access/mode', { json: { mode } });
    return await confirm({ title: `Switch to mode ${mode}?`, text: MODES[mode][1], action: 'Switch', submit }) && session.load().then(() => true);
  }, `The mode is now ${mode}.`);
  const [level, meaning] = MODES[status.mode];
  const others = Object.keys(MODES).filter(mode => mode !== status.storedMode);
  return card('Mode', others.map(mode => button(`Switch to ${mode}…`, switchTo(mode), { kind: 'small' })),
    h('div.stack', {},
      h('p', {}, badge(level, status.mode), ' ', meaning),
      status.pending.length > 0 && notice('warning', `${list(status.pending)} may not have this mode yet.`),
      status.warnings.map(warning => notice('warning', warning))),
    status.mode === 'audit' && table(REFUSALS, status.wouldRefuse, 'This process has seen no request that mode on would refuse.'));
}

export function accessPage({ signal }) {
  if (!session.may('admin')) {
    const message = `The user '${session.caller.user}' needs the right admin to manage access, in every mode. Log in with the token of an administrator.`;
    return [heading('Access'), problem({ status: 403, message })];
  }

  /** Wraps an action that returns whether it has changed something. */
  const changing = (action, message) => async () => {
    if (await action()) {
      toast(message);
      await all.refresh();
    }
  };
  const all = region(async () => {
    const [status, { users }, { roles }, { credentials }] = await Promise.all(
      ['status', 'users', 'roles', 'credentials'].map(path => get(`v1/access/${path}`, {}, signal)));
    return [modeCard(status, changing), usersCard(users, roles, changing), rolesCard(roles, changing), credentialsCard(credentials, users, changing)];
  }, signal);
  keepFresh(all, signal);
  all.element.classList.add('cards');
  return [heading('Access'), all.element];
}
