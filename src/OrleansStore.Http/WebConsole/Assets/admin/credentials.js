import { call } from '../api/http.js';
import { ask, confirm, copyable, inform } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { time } from '../ui/format.js';
import { field, input, select } from '../ui/forms.js';
import { notice } from '../ui/notices.js';
import { button, card, code, muted, rowButton, table } from '../ui/widgets.js';

const KINDS = [['token', 'Token'], ['s3', 'S3 key'], ['openid', 'OpenID subject'], ['certificate', 'Client certificate']];

async function create(users) {
  const [user, kind] = [select(users, null, { required: true }), select(KINDS, 'token', { onchange: showFields })];
  const texts = {
    subject: input(), issuer: input(), keyspace: input({ placeholder: 'default' }), ttl: input({ placeholder: 'no expiry' }), description: input(),
  };
  const subject = field('Subject', texts.subject, 'The claim sub, or the name in the certificate.');
  const issuer = field('Issuer', texts.issuer, 'The claim iss. Leave it empty for the default issuer.');
  const keyspace = field('Keyspace', texts.keyspace);

  function showFields() {
    [subject.hidden, keyspace.hidden] = [!['openid', 'certificate'].includes(kind.value), kind.value !== 's3'];
    issuer.hidden = kind.value !== 'openid';
  }

  let created;
  const submit = async () => {
    const given = Object.entries(texts).filter(([, control]) => control.value && !control.parentElement.hidden);
    const json = { user: user.value, kind: kind.value, ...Object.fromEntries(given.map(([member, control]) => [member, control.value])) };
    created = await call('POST', 'v1/access/credentials', { json });
  };
  const content = [
    h('div.columns', {}, field('User', user), field('Kind', kind)), subject, issuer, keyspace,
    field('Time to live', texts.ttl, 'Such as 24h or 90d.'), field('Description', texts.description),
  ];
  showFields();
  if (await ask({ title: 'New credential', content, action: 'Create', submit }) && created.token) {
    const secrets = created.kind === 's3' ? [copyable('Access key id', created.id), copyable('Secret', created.token)] : copyable('Token', created.token);
    await inform(`The credential of ${created.user}`, notice('warning', 'Copy it now. The store does not show it again.'), secrets);
  }

  return Boolean(created);
}

const revoke = ({ id, user }) => confirm({
  title: 'Revoke this credential?',
  text: ['Programs that use ', code(id), ` can no longer act as ${user}, and the logins that were made with it end.`],
  action: 'Revoke',
  submit: () => call('DELETE', `v1/access/credentials/${id}`),
});

export function credentialsCard(credentials, users, changing) {
  const names = users.map(user => user.name).filter(name => name !== 'anonymous');
  return card('Credentials', button('New credential…', changing(() => create(names), 'Created the credential.'), { kind: 'small' }), table([
    ['User', each => h('strong', {}, each.user)],
    ['Kind', each => (each.parent ? 'login' : each.kind)],
    ['Id', each => code(each.id), 'wide'],
    ['Description', each => h('bdi', {}, [each.subject, each.issuer, each.description].filter(Boolean).join(' · ')), 'wide.main'],
    ['Created', each => time(each.created), 'wide.number'],
    ['Expires', each => (each.expires ? time(each.expires) : muted('never')), 'wide.number'],
    ['', each => rowButton('Revoke', `credential ${each.id}`, changing(() => revoke(each), 'Revoked the credential.'), 'danger'), 'buttons'],
  ], credentials, 'There is no credential.'));
}
