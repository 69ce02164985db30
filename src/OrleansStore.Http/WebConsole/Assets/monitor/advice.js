// The level, the title and the remedy for each reason that a silo can report. Backticks mark commands.

const WAIT = 'This only needs time. A restart does not help.';
const BRING_BACK = 'Bring back one of the unreachable datacenters, and stop no other. If they are lost for good, run `ostore export FILE --from-survivor`.';

export const ADVICE = new Map(Object.entries({
  'no-majority': ['critical', 'No majority', BRING_BACK],
  'buckets-without-majority': ['critical', 'Some buckets have no majority', BRING_BACK],
  'buckets-lost': ['critical', 'Buckets are lost', 'Restore them from a backup, or save what remains with `ostore export FILE --from-survivor`.'],
  'files-damaged': ['critical', 'Files are damaged', 'Bring back missing disks if you can. Otherwise write the files again.'],
  'storage-failed': ['critical', 'Storage has failed', 'Read the log of the process, check its disk or database, and restart it.'],
  'storage-stalled': ['critical', 'Storage does not respond', 'Check the disk or the database of that datacenter.'],
  'access-stale': ['critical', 'Users and roles are not confirmed', 'Restore the links to the other datacenters. The root token still works.'],
  'not-formed': ['critical', 'The store is not formed yet', 'Start all its datacenters, and check their peer addresses.'],
  'disk-full': ['warning', 'A disk is full', 'Free some space on the volume, or delete records. Reads and deletes still work.'],
  'memory-short': ['warning', 'Memory is short', 'Delete records, or restart the datacenters one at a time with more memory.'],
  'replicas-failed': ['warning', 'Replicas have stopped', 'Read the log. Restart the datacenter when `ostore datacenter ok-to-stop` allows it.'],
  'records-damaged': ['warning', 'Records are damaged', 'The datacenter copies them again once the others can do without it. Check its disk.'],
  'keys-locked': ['warning', 'Transactions hold keys', 'Bring back the datacenters that they wait for.'],
  'clock-off': ['warning', 'A clock is wrong', 'Repair the time synchronization of that machine.'],
  'files-degraded': ['warning', 'Files lack copies', 'The store repairs them when it has somewhere to put the copies. Look for a disk that is away or full.'],
  'encryption-stalled': ['warning', 'Encryption has stalled', 'Check the master key, and run `ostore encryption status`.'],
  'audit-log-failing': ['warning', 'The audit log fails', 'Check the free space and the permissions of its file.'],
  'access-off': ['warning', 'Access control is off', null],
  'access-insecure': ['warning', 'Tokens travel without TLS', 'Give the datacenter certificates for HTTP and for its peers.'],
  'access-mode-differs': ['warning', 'Access modes differ', null],
  'access-records-unreadable': ['warning', 'Some access records are unreadable', 'Upgrade that datacenter.'],
  joining: ['warning', 'A datacenter is joining', WAIT],
  'catching-up': ['warning', 'A datacenter is catching up', WAIT],
  opening: ['warning', 'A datacenter is starting', WAIT],
  stopping: ['warning', 'A datacenter is stopping', 'Stop no other one until it is back.'],
  removed: ['warning', 'A datacenter was removed', 'Stop its process, and use the console of another datacenter.'],
  'older-release': ['info', 'Releases differ', 'Upgrade the remaining datacenters one at a time.'],
  'upgrade-pending': ['info', 'An upgrade is pending', 'Run `ostore upgrade finalize` once you no longer want to roll back.'],
  'root-token': ['info', 'A root token exists', null],
}));
