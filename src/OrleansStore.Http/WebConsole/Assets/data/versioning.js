// The versioning of a folder, and the dialogs that protect or delete one version.
import { deleteVersion, getVersioning, protectVersion, setVersioning, topFolderOf } from '../api/files.js';
import { ask, confirm } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { time } from '../ui/format.js';
import { checkboxes, field, input, select } from '../ui/forms.js';
import { button, card, code, facts, region } from '../ui/widgets.js';

const MODES = ['none', 'governance', 'compliance'];
const MODE_HINT = 'An operator can override governance. No user can override compliance.';
const HOLD = 'Legal hold';
const BYPASS = 'Bypass governance';

export const retentionOf = ({ mode, retainUntil } = {}) => retainUntil && [`${mode} until `, time(retainUntil)];

export function versioningCard(keyspace, folder, signal) {
  const top = topFolderOf(folder);
  const draw = ({ state, mode, days, years }) => h('div.form', {},
    facts([['State', state], ['Default retention', mode && `${mode}, ${days ? `${days} days` : `${years} years`}`]]));
  const shown = region(() => getVersioning(keyspace, folder, signal).then(draw), signal);

  async function change() {
    const present = await getVersioning(keyspace, folder, signal);
    const state = select(present.state === 'locked' ? ['locked'] : ['enabled', 'suspended', 'locked'], present.state);
    const [mode, unit] = [select(MODES, present.mode), select(['days', 'years'], present.years ? 'years' : 'days')];
    const length = input({ type: 'number', min: 1, value: present.days ?? present.years ?? 30 });
    const content = [
      h('p', {}, 'These settings apply to everything in ', code(top), '.'), field('State', state),
      field('Default retention', mode, `It needs the state locked. ${MODE_HINT}`), field('Length', length), field('Unit', unit),
    ];

    async function submit() {
      const text = ['Object lock cannot be turned off for ', code(top), '.'];
      if (state.value === 'locked' && present.state !== 'locked' && !await confirm({ title: 'Lock this folder?', text, action: 'Lock' })) {
        throw new Error('Nothing was changed.');
      }

      await setVersioning(keyspace, top, { state: state.value, ...(mode.value !== 'none' && { mode: mode.value, [unit.value]: Number(length.value) }) });
    }

    if (await ask({ title: 'Versioning and object lock', content, action: 'Save', submit })) {
      await shown.refresh();
    }
  }

  return card('Versioning', button('Change…', change), shown.element);
}

/** Resolves to true if the protection was saved. Only the changed parts are sent, because lifting a hold needs more rights than the rest. */
export function askProtection(keyspace, file) {
  const { mode: formerMode = 'none', retainUntil = '', legalHold } = file.versioning;
  const [mode, until] = [select(MODES, formerMode), input({ value: retainUntil })];
  const options = checkboxes('Options', [HOLD, BYPASS], legalHold ? [HOLD] : []);

  function submit() {
    const change = options.values().includes(HOLD) === legalHold ? {} : { legalHold: !legalHold };
    if (mode.value !== formerMode || until.value !== retainUntil) {
      Object.assign(change, { mode: mode.value, retainUntil: mode.value === 'none' && until.value === retainUntil ? undefined : until.value || undefined });
    }

    return Object.keys(change).length > 0 && protectVersion(keyspace, file, change, options.values().includes(BYPASS));
  }

  const content = [field('Retention', mode, MODE_HINT), field('Until', until, 'A time such as 2040-01-31T00:00:00Z.'), options.element];
  return ask({ title: `Protect version ${file.version}`, content, action: 'Save', submit });
}

/** Resolves to true if the version was deleted. */
export function askDeletion(keyspace, file) {
  const options = checkboxes('Options', [BYPASS], []);
  const content = [
    h('p', {}, `This permanently deletes ${file.versioning.deleteMarker ? 'the delete marker' : 'version'} ${file.version} of `, code(file.name), '.'),
    file.versioning.mode === 'governance' && options.element,
  ];
  const submit = () => deleteVersion(keyspace, file, options.values().includes(BYPASS));
  return ask({ title: 'Delete this version?', content, action: 'Delete', kind: 'destructive', startsOnCancel: true, submit });
}
