export { type ErrorCode, OutcomeUnknownError, PermanentJobError, StoreError } from './errors.ts';
export { type Integer, parseJson, stringifyJson } from './json.ts';
export { type ListOptions, Store } from './store.ts';

export type { Job, JobHandler } from './attempt.ts';
export type { Collection, Item, Patch, Query, TransactionCollection } from './collection.ts';
export type { Entry } from './entry.ts';
export type { FileContent, FileInfo, Files, TransactionFiles, Upload, UploadOptions } from './files.ts';
export type { EnqueueAnswer, FilterBody, IndexBody, JobEntry, ProblemAnswer, QueueAnswer, ScheduleEntry } from './generated.ts';
export type { Lock, LockOptions } from './lock.ts';
export type { CallOptions, ChangeOptions, Expiry, LockedOptions, ReadOptions, StoreOptions, WriteOptions } from './options.ts';
export type { EnqueueOptions, JobSelector, JobState, Queue, Recurrence, TransactionQueue } from './queue.ts';
export type { Duration } from './time.ts';
export type { IncrementOptions, PutOptions, Transaction, TransactionFunction } from './transaction.ts';
export type { Change, KeyRange, WatchEvent, WatchOptions } from './watch.ts';
export type { WorkerOptions } from './worker.ts';
