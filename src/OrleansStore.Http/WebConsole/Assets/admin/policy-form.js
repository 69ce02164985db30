// The settings of a keyspace as a form.
import { h } from '../ui/dom.js';
import { field, input, select } from '../ui/forms.js';

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

// Each kind converts between a setting and the text of its field. An empty field resets the setting.
const TEXT = { show: String, parse: text => text };
const NAMES = { show: names => names.join(', '), parse: text => text.split(/[\s,]+/).filter(Boolean) };
const SWITCH = { show: isOn => (isOn ? '' : 'off'), parse: () => false };

const NUMBER = {
  show: String,
  parse(text, label) {
    if (!/^\d{1,15}$/.test(text)) {
      throw new Error(`${label} must be a whole number, but is '${text}'.`);
    }

    return Number(text);
  },
};

export const SIZE = {
  show(value) {
    const power = SIZE_UNITS.findLastIndex((_, i) => value % 1024 ** i === 0);
    return `${value / 1024 ** power} ${SIZE_UNITS[power]}`;
  },
  parse(text, label) {
    // The units are those of the command line: MB is a million bytes, and M and MiB are 1,048,576.
    const [, digits, prefix = '', suffix = ''] = /^(\d{1,15}(?:\.\d+)?) *(?:([KMGT])(IB|B)?|B)?$/.exec(text.toUpperCase()) ?? [];
    const size = Math.round(digits * (suffix === 'B' ? 1000 : 1024) ** (prefix ? 'KMGT'.indexOf(prefix) + 1 : 0));
    if (!Number.isSafeInteger(size) || (size === 0 && Number(digits) > 0)) {
      throw new Error(`${label} must be a size such as 500 MB or 1.5 GiB, but is '${text}'.`);
    }

    return size;
  },
};

// The member, the label, the kind, and either the default as a placeholder or the options of a choice.
const GROUPS = {
  Placement: [
    ['primary', 'Primary', TEXT, 'auto, ring, follow-callers or a name'],
    ['acknowledge', 'Writes wait for', TEXT, [['', 'a majority'], ['all-sync', 'all voters']]],
    ['synchronous', 'Synchronous datacenters', NAMES, 'chosen by the ring'],
    ['asynchronous', 'Asynchronous datacenters', NAMES, 'none'],
    ['witness', 'Witness', TEXT, 'none'],
    ['reads', 'Linearizable reads', TEXT, [['', 'at the leader'], ['local', 'local, with slower writes']]],
  ],
  Records: [
    ['defaultTtl', 'Default time to live', TEXT, 'none'],
    ['history', 'History', TEXT, '10m'],
    ['historyBytes', 'History in each bucket', SIZE, '4 MiB'],
    ['quotaBytes', 'Quota of records', SIZE, 'none'],
    ['quotaRequests', 'Requests per second and silo', NUMBER, 'no limit'],
  ],
  Files: [
    ['fileCopies', 'Copies', NUMBER, 'one for each voter'],
    ['compression', 'Compression', SWITCH, [['', 'on'], ['off', 'off']]],
    ['inlineBytes', 'Kept in memory up to', SIZE, '4 KiB'],
    ['quotaFileBytes', 'Quota of files', SIZE, 'none'],
  ],
};

export const primaryOf = ({ primary, fixedRing }) => (primary === 'ring' && !fixedRing ? 'auto' : primary);

const settingsOf = keyspace => ({ ...keyspace, primary: keyspace.followsCallers ? 'follow-callers' : primaryOf(keyspace) });

/** Describes the settings that differ from the default, apart from the primary. */
export const describePolicy = keyspace => Object.values(GROUPS).flat().filter(([member]) => member !== 'primary' && keyspace[member] !== undefined)
  .map(([member, label, kind]) => `${label}: ${kind.show(keyspace[member])}`);

/** Creates the fields. `changes()` returns only the settings that the user has edited, so the others stay exactly as they are. */
export function policyForm(keyspace) {
  const [settings, readers] = [settingsOf(keyspace), []];
  const fieldOf = ([member, label, kind, hint]) => {
    const initial = settings[member] === undefined ? '' : kind.show(settings[member]);
    const control = Array.isArray(hint) ? select(hint, initial) : input({ value: initial, placeholder: hint });
    const reset = member === 'primary' ? 'auto' : null;
    readers.push((text = control.value.trim()) => (text === initial ? [] : [[member, text === '' ? reset : kind.parse(text, label)]]));
    return field(label, control);
  };
  const elements = Object.entries(GROUPS).map(([title, members]) => h('fieldset', {}, h('legend', {}, title), h('div.columns', {}, members.map(fieldOf))));
  return { elements, changes: () => Object.fromEntries(readers.flatMap(read => read())) };
}
