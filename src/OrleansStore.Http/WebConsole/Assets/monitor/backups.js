// Finds the problems of backups. The silos do not report them, because they would have to read the targets. It does no IO.
import { duration } from '../ui/format.js';

// The alert OrleansStoreBackupStale and `ostore status` have the same threshold.
const STALE_INTERVALS = 5;
const UNIT_SECONDS = { s: 1, m: 60, h: 3600, d: 86_400 };

const secondsOf = every => parseInt(every, 10) * UNIT_SECONDS[every.at(-1)];

/** Returns the warnings of `ostore status` about a target of /v1/backups/status. */
export const findWarnings = ({ name, readable, every, restorable, pruningWaits }) => [
  !readable && { title: `The backup target ${name} cannot be read`, detail: 'It fails or is slow.', advice: 'Its error is shown under Backups.' },
  every && restorable?.ageSeconds > STALE_INTERVALS * secondsOf(every) && {
    title: `The newest restorable backup in ${name} is ${duration(restorable.ageSeconds)} old`,
    detail: `One is due every ${every}.`,
    advice: 'Look for failed or slow operations under Backups.',
  },
  readable && every && !restorable && {
    title: `${name} has no restorable backup`,
    detail: 'It has a schedule, but none of its latest backups is complete and intact.',
    advice: 'Take a new one under Backups.',
  },
  pruningWaits && { title: `${name} keeps more than its retention`, detail: pruningWaits, advice: '' },
  ...(restorable?.shortHistory ?? []).map(keyspace => ({
    title: `Backups to ${name} copy whole buckets of the keyspace ${keyspace}`,
    detail: 'Its history is too short for the changes between two backups.',
    advice: `Raise its historyBytes: ostore keyspace set ${keyspace} --history-bytes SIZE`,
  })),
].filter(Boolean);

const findDamage = backups => [...Map.groupBy(backups.filter(each => each.own && each.damage), each => each.target)].map(([target, [newest]]) => ({
  title: `A backup in ${target} is damaged`,
  detail: `${newest.id}: ${newest.damage}`,
  advice: 'Check the target. Then take a new backup under Backups, and delete the damaged one.',
}));

/** Returns the findings for { targets, backups } or { error }, or for null before the first check. */
export function findBackupProblems(checked) {
  if (!checked) {
    return [{ level: 'info', title: 'The backups are being checked' }];
  }

  const findings = checked.error
    ? [{ title: 'The backups could not be checked', detail: checked.error.message }]
    : [...findDamage(checked.backups), ...checked.targets.flatMap(findWarnings)];
  return findings.map(finding => ({ level: 'warning', ...finding }));
}
