import { accessPage } from '../admin/access.js';
import { backupsPage } from '../admin/backups.js';
import { datacentersPage } from '../admin/datacenters.js';
import { keyspacesPage } from '../admin/keyspaces.js';
import { collectionsPage } from '../data/collections.js';
import { filesPage } from '../data/files.js';
import { keysPage } from '../data/keys.js';
import { locksPage } from '../data/locks.js';
import { queuesPage } from '../data/queues.js';
import { servicesPage } from '../data/services.js';
import { watchPage } from '../data/watch.js';
import { overviewPage } from '../overview/overview.js';

/** The pages, in the order of the menu. `shortcut` is the key that follows g. The chosen keyspace is kept between the pages with `hasKeyspace`. */
export const pages = [
  { id: 'overview', title: 'Overview', icon: 'overview', shortcut: 'o', show: overviewPage },
  { id: 'keys', title: 'Keys', icon: 'key', shortcut: 'k', show: keysPage, hasKeyspace: true, group: 'Data' },
  { id: 'files', title: 'Files', icon: 'file', shortcut: 'f', show: filesPage, hasKeyspace: true },
  { id: 'collections', title: 'Collections', icon: 'collection', shortcut: 'c', show: collectionsPage, hasKeyspace: true },
  { id: 'queues', title: 'Queues', icon: 'queue', shortcut: 'q', show: queuesPage, hasKeyspace: true },
  { id: 'watch', title: 'Watch', icon: 'watch', shortcut: 'w', show: watchPage, hasKeyspace: true },
  { id: 'locks', title: 'Locks and leases', icon: 'lock', shortcut: 'l', show: locksPage, hasKeyspace: true },
  { id: 'services', title: 'Services', icon: 'service', shortcut: 'v', show: servicesPage },
  { id: 'keyspaces', title: 'Keyspaces', icon: 'keyspace', shortcut: 's', show: keyspacesPage, group: 'Administration' },
  { id: 'datacenters', title: 'Datacenters', icon: 'datacenter', shortcut: 'd', show: datacentersPage },
  { id: 'backups', title: 'Backups', icon: 'backup', shortcut: 'b', show: backupsPage },
  { id: 'access', title: 'Access', icon: 'access', shortcut: 'a', show: accessPage },
];
