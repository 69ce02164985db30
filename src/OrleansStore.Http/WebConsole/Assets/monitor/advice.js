// The level, the title and the remedy for each reason that a silo can report. Backticks mark commands.

const WAIT = 'This only needs time. A restart does not help.';
const ROOT_TOKEN = 'Only a root token works without a majority. To make one, run `ostore access root-token FILE` on the machine of this server, '
  + 'with the path of its setting RootTokenFile, and let the user of the server own that file.';
const BRING_BACK = 'Bring back one of the unreachable datacenters, and stop no other. If they are lost for good, save the records, files and users with '
  + '`ostore backup rescue`, and restore them into a new store. With access control, that needs a token from `ostore access root-token`.';

export const ADVICE = new Map(Object.entries({
  'no-majority': ['critical', 'No majority', BRING_BACK],
  'buckets-without-majority': ['critical', 'Some buckets have no majority', BRING_BACK],
  'buckets-lost': ['critical', 'Buckets are lost', 'Restore them from a backup, or save what remains with `ostore backup rescue`.'],
  'files-damaged': ['critical', 'Files are damaged', 'Bring back missing disks if you can. Otherwise write the files again.'],
  'storage-failed': ['critical', 'Storage has failed', 'Read the log of the process, check its disk or database, and restart it.'],
  'storage-stalled': ['critical', 'Storage does not respond', 'Check the disk or the database of that datacenter.'],
  'access-stale': ['critical', 'Users and roles are not confirmed', `Restore the links to the other datacenters. ${ROOT_TOKEN}`],
  'not-formed': ['critical', 'The store is not formed yet', 'Start all its datacenters, and check their peer addresses.'],
  'disk-full': ['warning', 'A disk is full', 'Free some space on the volume, or delete records. Reads and deletes still work.'],
  'memory-short': ['warning', 'Memory is short', 'Delete records, or restart the datacenters one at a time with more memory.'],
  'replicas-failed': ['warning', 'Replicas have stopped', 'Read the log. Restart the datacenter when `ostore datacenter ok-to-stop` allows it.'],
  'records-damaged': ['warning', 'Records are damaged', 'The datacenter copies them again once the others can do without it. Check its disk.'],
  'keys-locked': ['warning', 'Transactions hold keys', 'Bring back the datacenters that they wait for.'],
  'storage-slow': ['warning', 'A disk is slow', 'Check the device, and the other programs that use it. Healthier datacenters lead meanwhile.'],
  'database-snapshot-old': ['warning', 'An old snapshot slows the database', 'Wait for the dump or the transaction that holds it, or end that session.'],
  'partly-cut-off': ['warning', 'One link is broken', 'Check the firewall and the route between the silos that report this.'],
  'datacenter-unstable': ['warning', 'A datacenter has failed repeatedly', 'Read its log, and check its line and its disk.'],
  'clock-off': ['warning', 'A clock is wrong', 'Repair the time synchronization of that machine.'],
  'disk-unavailable': ['warning', 'A disk cannot be used', 'Mount or repair its volume. If it is gone for good, declare it lost.'],
  'inodes-low': ['warning', 'Inodes are running out', 'Each file above the inline size takes one. Delete files or add a disk.'],
  'files-degraded': ['warning', 'Files lack copies', 'The store repairs them when it has somewhere to put the copies. Look for a disk that is away or full.'],
  'encryption-stalled': ['warning', 'Encryption has stalled', 'Check the master key, and run `ostore encryption status`.'],
  'worker-failing': ['warning', 'Background work fails', 'The page Datacenters shows the error. Report it with the stack trace from the log.'],
  'payloads-dropped': ['warning', 'Messages of another silo are dropped', 'This is a bug. Report it with the error from the log.'],
  'grain-calls-failing': ['warning', 'Calls to bucket grains fail', 'Check the links between the silos of that datacenter, and any call filters.'],
  'backup-failing': ['warning', 'Backups fail', 'Check the target. A shared folder needs the same user number on all machines.'],
  'audit-log-failing': ['warning', 'The audit log fails', 'Check the free space and the permissions of its file.'],
  'access-off': ['warning', 'Access control is off', null],
  'access-insecure': ['warning', 'Tokens travel without TLS', 'Give the datacenter certificates for HTTP and for its peers.'],
  'protection-differs': ['warning', 'Datacenters are not equally protected', 'The page Datacenters lists all differences.'],
  'certificate-expiring': ['warning', 'A certificate expires', null],
  'certificate-unusable': ['warning', 'A certificate cannot be used', 'Correct the files before the process restarts.'],
  'client-certificate-optional': ['warning', 'Clients need no certificate', null],
  'access-mode-differs': ['warning', 'Access modes differ', null],
  'access-records-unreadable': ['warning', 'Some access records are unreadable', 'Upgrade that datacenter.'],
  joining: ['warning', 'A datacenter is joining', WAIT],
  'catching-up': ['warning', 'A datacenter is catching up', WAIT],
  opening: ['warning', 'A datacenter is starting', WAIT],
  stopping: ['warning', 'A datacenter is stopping', 'Stop no other one until it is back.'],
  removed: ['warning', 'A datacenter was removed', 'Stop its process, and use the console of another datacenter.'],
  'release-differs': ['info', 'Releases differ', null],
  'memory-differs': ['info', 'Memory limits differ', null],
  'upgrade-pending': ['info', 'An upgrade is pending', 'Run `ostore upgrade finalize` once you no longer want to roll back.'],
  'root-token': ['info', 'A root token exists', null],
}));
