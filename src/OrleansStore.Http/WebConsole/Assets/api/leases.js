import { get, inKeyspace, segment } from './http.js';

export const pathOfLease = (keyspace, id) => inKeyspace(keyspace, `leases/${segment(id)}`);

export const hasLeaseEnded = (keyspace, id) => get(pathOfLease(keyspace, id)).then(() => false, error => error.status === 404 || Promise.reject(error));
