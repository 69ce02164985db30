// `npm run generate` writes this file from the OpenAPI document of the server. Do not edit it.

import type { Integer } from './json.ts';

export const routes = {
  getKey: { method: 'GET', path: '/kv/{key}', takesKey: false },
  putKey: { method: 'PUT', path: '/kv/{key}', takesKey: true },
  incrementKey: { method: 'PATCH', path: '/kv/{key}', takesKey: true },
  deleteKey: { method: 'DELETE', path: '/kv/{key}', takesKey: true },
  scan: { method: 'GET', path: '/kv', takesKey: false },
  watch: { method: 'GET', path: '/watch', takesKey: false },
  transact: { method: 'POST', path: '/txn', takesKey: true },
  takeLock: { method: 'POST', path: '/locks/{name}', takesKey: true },
  keepLockAlive: { method: 'POST', path: '/locks/{name}/keep-alive', takesKey: false },
  releaseLock: { method: 'DELETE', path: '/locks/{name}', takesKey: true },
  getCollection: { method: 'GET', path: '/collections/{name}', takesKey: false },
  putCollection: { method: 'PUT', path: '/collections/{name}', takesKey: false },
  getDocument: { method: 'GET', path: '/collections/{name}/documents/{id}', takesKey: false },
  putDocument: { method: 'PUT', path: '/collections/{name}/documents/{id}', takesKey: true },
  patchDocument: { method: 'PATCH', path: '/collections/{name}/documents/{id}', takesKey: true },
  deleteDocument: { method: 'DELETE', path: '/collections/{name}/documents/{id}', takesKey: true },
  listDocuments: { method: 'GET', path: '/collections/{name}/documents', takesKey: false },
  queryIndex: { method: 'POST', path: '/collections/{name}/query', takesKey: false },
  getFileInfo: { method: 'GET', path: '/file-info/{path}', takesKey: false },
  getFile: { method: 'GET', path: '/files/{path}', takesKey: false },
  putFile: { method: 'PUT', path: '/files/{path}', takesKey: true },
  deleteFile: { method: 'DELETE', path: '/files/{path}', takesKey: true },
  listFiles: { method: 'GET', path: '/files', takesKey: false },
  beginUpload: { method: 'POST', path: '/uploads', takesKey: false },
  putPart: { method: 'PUT', path: '/uploads/{id}/parts/{number}', takesKey: false },
  commitUpload: { method: 'POST', path: '/uploads/{id}/commit', takesKey: true },
  abortUpload: { method: 'DELETE', path: '/uploads/{id}', takesKey: false },
  getQueue: { method: 'GET', path: '/queues/{name}', takesKey: false },
  listJobs: { method: 'GET', path: '/queues/{name}/jobs', takesKey: false },
  enqueueJob: { method: 'POST', path: '/queues/{name}/jobs', takesKey: true },
  cancelJobs: { method: 'POST', path: '/queues/{name}/cancel', takesKey: true },
  retryJobs: { method: 'POST', path: '/queues/{name}/retry', takesKey: true },
  claimJobs: { method: 'POST', path: '/queues/{name}/claim', takesKey: true },
  renewJob: { method: 'POST', path: '/queues/{name}/renew', takesKey: false },
  completeJob: { method: 'POST', path: '/queues/{name}/complete', takesKey: true },
  failJob: { method: 'POST', path: '/queues/{name}/fail', takesKey: true },
  releaseJob: { method: 'POST', path: '/queues/{name}/release', takesKey: true },
  listSchedules: { method: 'GET', path: '/queues/{name}/schedules', takesKey: false },
  putSchedule: { method: 'PUT', path: '/queues/{name}/schedules/{id}', takesKey: true },
  deleteSchedule: { method: 'DELETE', path: '/queues/{name}/schedules/{id}', takesKey: true },
} as const;

export interface Operations {
  getKey: {
    query: {
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
      revision?: Integer;
    };
    body: undefined;
    answer: Uint8Array;
  };
  putKey: {
    query: {
      ttl?: string;
      lease?: string;
      lock?: string;
    };
    body: Uint8Array;
    answer: PutAnswer;
  };
  incrementKey: {
    query: {
      increment: Integer;
      min?: Integer;
      max?: Integer;
      ttl?: string;
      lock?: string;
    };
    body: undefined;
    answer: IncrementAnswer;
  };
  deleteKey: {
    query: {
      lock?: string;
    };
    body: undefined;
    answer: undefined;
  };
  scan: {
    query: {
      prefix?: string;
      start?: string;
      end?: string;
      limit?: number;
      cursor?: string;
      values?: boolean;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
      revision?: Integer;
      order?: 'ascending' | 'descending';
      at?: string;
      deleted?: boolean | 'known';
    };
    body: undefined;
    answer: ScanAnswer;
  };
  watch: {
    query: {
      key?: string;
      prefix?: string;
      start?: string;
      end?: string;
      from?: string;
      revision?: Integer;
      initial?: boolean;
      values?: boolean;
      previous?: boolean;
      wait: string;
      files?: boolean;
    };
    body: undefined;
    answer: WatchAnswer;
  };
  transact: {
    query: undefined;
    body: TransactionBody;
    answer: TransactionAnswer;
  };
  takeLock: {
    query: undefined;
    body: AcquireLockBody;
    answer: HeldLockAnswer;
  };
  keepLockAlive: {
    query: {
      lock: string;
    };
    body: undefined;
    answer: HeldLockAnswer;
  };
  releaseLock: {
    query: {
      lock?: string;
      force?: boolean;
      fence?: Integer;
    };
    body: undefined;
    answer: undefined;
  };
  getCollection: {
    query: {
      nearby?: boolean;
    };
    body: undefined;
    answer: CollectionAnswer;
  };
  putCollection: {
    query: {
      nearby?: boolean;
    };
    body: CollectionBody;
    answer: CollectionAnswer;
  };
  getDocument: {
    query: {
      version?: number;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
      revision?: Integer;
    };
    body: undefined;
    answer: object;
  };
  putDocument: {
    query: {
      lock?: string;
      ttl?: string;
      lease?: string;
    };
    body: object;
    answer: DocumentWriteAnswer;
  };
  patchDocument: {
    query: {
      lock?: string;
    };
    body: object;
    answer: DocumentWriteAnswer;
  };
  deleteDocument: {
    query: {
      lock?: string;
    };
    body: undefined;
    answer: undefined;
  };
  listDocuments: {
    query: {
      limit?: number;
      cursor?: string;
      version?: number;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
    };
    body: undefined;
    answer: DocumentsAnswer;
  };
  queryIndex: {
    query: {
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
    };
    body: QueryBody;
    answer: QueryAnswer;
  };
  getFileInfo: {
    query: {
      version?: Integer;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
    };
    body: undefined;
    answer: FileEntry;
  };
  getFile: {
    query: {
      version?: Integer;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
    };
    body: undefined;
    answer: Uint8Array;
  };
  putFile: {
    query: {
      crc32c?: string;
      [name: `meta.${string}`]: string;
      keep?: boolean;
      lock?: string;
      ttl?: string;
      lease?: string;
    };
    body: Uint8Array;
    answer: FileWriteAnswer;
  };
  deleteFile: {
    query: {
      lock?: string;
    };
    body: undefined;
    answer: undefined;
  };
  listFiles: {
    query: {
      prefix?: string;
      delimiter?: string;
      limit?: number;
      cursor?: string;
      versions?: boolean;
      deleted?: boolean;
      consistency?: 'linearizable' | 'bounded' | 'eventual' | 'uncommitted';
      'max-stale'?: string;
      after?: string;
    };
    body: undefined;
    answer: FileListAnswer;
  };
  beginUpload: {
    query: undefined;
    body: UploadBody;
    answer: UploadAnswer;
  };
  putPart: {
    query: {
      crc32c?: string;
    };
    body: Uint8Array;
    answer: PartAnswer;
  };
  commitUpload: {
    query: {
      crc32c?: string;
      lock?: string;
      ttl?: string;
      lease?: string;
    };
    body: CommitUploadBody;
    answer: FileWriteAnswer;
  };
  abortUpload: {
    query: undefined;
    body: undefined;
    answer: undefined;
  };
  getQueue: {
    query: {
      now?: string;
    };
    body: undefined;
    answer: QueueAnswer;
  };
  listJobs: {
    query: {
      state?: 'due' | 'delayed' | 'waiting' | 'running' | 'dead';
      limit?: number;
      cursor?: string;
      now?: string;
    };
    body: undefined;
    answer: JobsAnswer;
  };
  enqueueJob: {
    query: undefined;
    body: EnqueueBody;
    answer: EnqueueAnswer;
  };
  cancelJobs: {
    query: undefined;
    body: SelectionBody;
    answer: SelectionAnswer;
  };
  retryJobs: {
    query: undefined;
    body: SelectionBody;
    answer: SelectionAnswer;
  };
  claimJobs: {
    query: undefined;
    body: ClaimBody;
    answer: ClaimAnswer;
  };
  renewJob: {
    query: undefined;
    body: ReceiptBody;
    answer: AttemptAnswer;
  };
  completeJob: {
    query: undefined;
    body: ReceiptBody;
    answer: AttemptAnswer;
  };
  failJob: {
    query: undefined;
    body: FailBody;
    answer: AttemptAnswer;
  };
  releaseJob: {
    query: undefined;
    body: ReceiptBody;
    answer: AttemptAnswer;
  };
  listSchedules: {
    query: {
      limit?: number;
      cursor?: string;
    };
    body: undefined;
    answer: SchedulesAnswer;
  };
  putSchedule: {
    query: undefined;
    body: ScheduleBody;
    answer: ScheduleEntry;
  };
  deleteSchedule: {
    query: undefined;
    body: undefined;
    answer: SelectionAnswer;
  };
}

export interface AcquireLockBody {
  /** How long the lock outlives its holder's last keep-alive: from 1s to 1h, and 30s by default. */
  ttl?: string | null;
  /** How long this request waits while others hold the lock. By default it does not wait. */
  wait?: string | null;
  /** Whether to join the wait queue and return immediately. The caller then polls with keep-alives. */
  queue?: boolean | null;
  /** The maximum number of concurrent holders; 1 by default. */
  permits?: number | null;
  /** Data that describes the holder, as base64. */
  value?: string | null;
  /** The same data as plain text, in place of `value`. */
  text?: string | null;
}

export interface AttemptAnswer {
  /** `running`, `completed`, `waiting` or `dead`; `ended` for a repetition at feature level 9. */
  state: string;
  /** When the claim of a running job ends, or when a waiting one is due. */
  at?: string | null;
}

export interface CancelJobBody {
  /** The name of the queue, as plain text. */
  queue: string;
  /** The id of a job that waits for its first attempt. */
  id?: string | null;
  /** The key of a job in any state, from a list of the jobs, in place of `id`. */
  key?: string | null;
  /** The keyspace of the queue, if it is not that of the request. */
  keyspace?: string | null;
}

export interface ChangeEntry {
  /** `put`, `delete` or `expire`. */
  type: string;
  /** The key, percent-encoded. */
  key: string;
  previous?: WatchedRecordEntry | null;
  /** `key` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  keyText?: string | null;
  /** The revision of its last change. */
  revision: Integer;
  /** The revision at which it was created; 0 if it was removed. */
  createRevision: Integer;
  /** How many times it was written since it was created; 0 if it was removed. */
  version: Integer;
  /** Its value, as base64. */
  value?: string | null;
  /** The length of its value in bytes, if the value is left out. */
  size?: number | null;
  /** The content type of its value. */
  contentType?: string | null;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  /** The number that the application stored with it, unless that is 0. */
  flags?: number | null;
  /** The 64-bit flags of a Consul record, if they do not fit into `flags`. */
  wideFlags?: Integer | null;
}

export interface ClaimAnswer {
  /** The jobs; none if the wait has ended without a due one. */
  jobs: Array<ClaimedJob>;
  /** The job may have ended the process of its last worker, and has one attempt left. Claim no other while it runs. */
  alone?: boolean;
  /** The next job must run alone. Finish the running jobs, and claim again without `busy`. */
  drain?: boolean;
  /** With the limit 0: a job is due. */
  due?: boolean;
  /** With `due`: the time of the store. */
  now?: string | null;
}

export interface ClaimBody {
  /** The most jobs to claim, up to 100, or 64 with a request id; 1 by default. With 0, it only waits until a job is due. */
  limit?: number | null;
  /** How long to wait for a due job, up to 60 s; not at all by default. */
  wait?: string | null;
  /** How long a claim lasts after each renewal, from 1 s to 1 day; 30 s by default. */
  visibility?: string | null;
  /** How long an attempt may last in all, from 1 s to 30 days; unlimited by default. */
  timeLimit?: string | null;
  /** The attempts before a job is dead; 10 by default. */
  maxAttempts?: number | null;
  /** The delay after the first failure, up to 30 days; 5 s by default. It doubles with each further one. */
  retryDelay?: string | null;
  /** The delay at which the doubling ends, up to 30 days; 1 hour by default. */
  maxRetryDelay?: string | null;
  /** Whether the worker's process is running other jobs of this queue. */
  busy?: boolean;
  /** Only jobs whose keys do not sort after this one are claimed. */
  through?: string | null;
  /** Replaces the time of a store for tests. */
  now?: string | null;
}

export interface ClaimedJob {
  /** The receipt of this attempt, which is the percent-encoded key of its record. */
  key: string;
  /** Identifies the job in all its attempts, so it can be an idempotency key. */
  token: string;
  /** The id that the job was given, or else its token. */
  id: string;
  /** The number of this attempt, from 1. */
  attempt: number;
  /** When the job was enqueued. */
  enqueuedAt: string;
  /** The value. */
  value: unknown;
  /** The W3C trace parent of the enqueuing caller. */
  trace?: string | null;
  /** The time of the schedule that this job is for, however late it runs. */
  scheduledFor?: string | null;
}

export interface CollectionAnswer {
  /** Its name. */
  name: string;
  /** Rises with every change of the schema or of a state. The field `schema` of a transaction compares it. */
  version: Integer;
  /** The lowest `$version` that a written document may have. */
  minVersion: number;
  /** All indexes, including the dropped ones. */
  indexes: Array<IndexAnswer>;
  /** Whether a program should wait before it uses the collection, for example because not all buckets enforce its schema yet. */
  preparing: boolean;
  /** Whether all builds and drops have ended. */
  settled: boolean;
  /** How many documents the running build has visited. */
  visited?: Integer;
  /** How many documents the running build must visit. */
  total?: Integer;
  /** Why the work on the indexes is not making progress. */
  stall?: string | null;
}

export interface CollectionBody {
  /** Whether the collection is created if it does not exist; true by default. */
  create?: boolean | null;
  /** Indexes to add unless they exist. The other indexes stay. */
  indexes?: Array<IndexBody> | null;
  /** The lowest `$version` that a written document may have from now on. It never falls. */
  minVersion?: number | null;
  /** The name of an index to build again. */
  rebuild?: string | null;
  /** The name of an index to drop. */
  drop?: string | null;
  /** Whether to add the index `_versions`, which queries with a `version` need. */
  versions?: boolean;
}

export interface CommitFileBody {
  /** The id of the upload. */
  upload: string;
  /** The parts, in rising order of their numbers. The default is all parts. */
  parts?: Array<PartBody> | null;
  /** The checksum that the whole file must have. */
  crc32c?: string | null;
  /** The time to live of the file, such as `30s`, or `never`. */
  ttl?: string | null;
  /** The lease to attach the file to. */
  lease?: string | null;
}

export interface CommitUploadBody {
  /** The parts, in rising order of their numbers. The default is all parts. */
  parts?: Array<PartBody> | null;
}

export interface CompareBody {
  /** The key, percent-encoded. */
  key?: string | null;
  /** The prefix, in place of `key`. */
  prefix?: string | null;
  /** Compares the revision at which the record was created. */
  createRevision?: Integer | null;
  /** Compares the revision of the last change. */
  revision?: Integer | null;
  /** Compares how many times the record was written. */
  version?: Integer | null;
  /** Compares the value, given as base64. */
  value?: string | null;
  /** Compares the value, given as plain text. */
  text?: string | null;
  /** Compares whether there is a record. */
  exists?: boolean | null;
  /** Compares the number of records with the prefix. */
  count?: number | null;
  /** Compares the lease of the record. If no other field is given, null stands for no lease. */
  lease?: string | null;
  /** The operator: `=` (the default), `!=`, `<` or `>`. */
  op?: string | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
  /** The path of a file, in place of `key`. Its `version` is its revision, and its bytes cannot be compared. */
  file?: string | null;
  /** The first key of a range, in place of `key`. With `prefix`, it narrows that. */
  start?: string | null;
  /** The end of a range, exclusive. With `prefix`, it narrows that. */
  end?: string | null;
  /** For the key of a document: compares the `version` of the collection that its bucket enforces, or 2^63 - 1 for none. */
  schema?: Integer | null;
  /** For the key in the `guard` of a query: compares how many other documents have the unique value. */
  holders?: Integer | null;
  /** The collection of a document, in place of `key`. */
  collection?: string | null;
  /** A queue, in place of `key`. `exists` then compares whether a job with the id waits for its first attempt. */
  queue?: string | null;
  /** With `collection` or `queue`: the id of the document or the job. */
  id?: string | null;
}

export interface CompleteJobBody {
  /** The name of the queue, as plain text. */
  queue: string;
  /** The receipt, which is the `key` that the claim has returned. */
  key: string;
  /** The keyspace of the queue, if it is not that of the request. */
  keyspace?: string | null;
}

export interface DeleteBody {
  /** The key, percent-encoded. */
  key?: string | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
  /** The prefix, in place of `key`. */
  prefix?: string | null;
  /** The first key of a range, in place of `key`. With `prefix`, it narrows that. */
  start?: string | null;
  /** The end of a range, exclusive. With `prefix`, it narrows that. */
  end?: string | null;
}

export interface DeleteFileBody {
  /** The path, percent-encoded. */
  path: string;
}

export interface DocumentEntry {
  /** Its id. */
  id: string;
  /** Its key, percent-encoded. */
  key: string;
  /** The revision of its last change. */
  revision: Integer;
  /** Its JSON, as it was stored. */
  document: unknown;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
}

export interface DocumentProblemEntry {
  /** Its id. */
  id: string;
  /** Describes the problem. It contains no values. */
  message: string;
}

export interface DocumentStepBody {
  /** The name of the collection, as plain text. */
  collection: string;
  /** The id of the document, as plain text. */
  id: string;
  /** A condition of the transaction: the revision of the document, or 0 if there must be none. */
  revision?: Integer | null;
  /** A condition of the transaction: whether the document exists. */
  exists?: boolean | null;
  /** The keyspace of the collection, if it is not that of the request. */
  keyspace?: string | null;
}

export interface DocumentWriteAnswer {
  /** The id of the document. */
  id: string;
  /** Its new revision. */
  revision: Integer;
  /** The bucket that executed the write. */
  bucket?: Integer | null;
  /** How many full replicas had stored it durably. */
  durability?: number | null;
  /** The id of the request. */
  requestId?: string | null;
  /** When the document expires. */
  expires?: string | null;
}

export interface DocumentsAnswer {
  /** The documents. The member `document` is null for a record that is no JSON object. */
  items: Array<DocumentEntry>;
  /** The cursor of the next page; null on the last page. */
  next: string | null;
}

export interface EnqueueAnswer {
  /** False if a job with the same id was waiting. That job keeps its value and its time. */
  added: boolean;
  /** The token of the new job, or of the waiting one. */
  token: string;
}

export interface EnqueueBody {
  /** Any JSON of at most 128 KiB. */
  value: unknown;
  /** How long the job waits before it is due. */
  delay?: string | null;
  /** When the job is due, in place of `delay`. */
  at?: string | null;
  /** No job is added while another one with this id waits for its first attempt. */
  id?: string | null;
}

export interface EnqueueStepBody {
  /** The name of the queue, as plain text. */
  queue: string;
  /** Any JSON of at most 128 KiB. */
  value: unknown;
  /** How long the job waits before it is due, by the clock of the store. */
  delay?: string | null;
  /** When the job is due, in place of `delay`. */
  at?: string | null;
  /** No job is added while another one with this id waits for its first attempt. */
  id?: string | null;
  /** The keyspace of the queue, if it is not that of the request. */
  keyspace?: string | null;
  /** Replaces the time of a store for tests. Other stores ignore it. */
  now?: string | null;
  /** The W3C trace parent that the attempts continue. The default is the header `traceparent`. */
  trace?: string | null;
}

export interface FailBody {
  /** The receipt from the claim. */
  key: string;
  /** The error message. Its first 2,000 characters are kept. */
  error: string;
  /** Whether the job is dead at once, because another attempt cannot succeed. */
  permanent?: boolean;
  /** Replaces the time of a store for tests. */
  now?: string | null;
}

export interface FailedGuardEntry {
  /** Its index in the request. */
  index: number;
  /** Its key, percent-encoded. */
  key?: string | null;
  /** The current revision of the key, if it is known; 0 if the key has no record. */
  revision?: Integer | null;
}

export interface FileEntry {
  /** Its path, percent-encoded. */
  path: string;
  /** The revision of its last change, which is its entity tag. */
  revision: Integer;
  /** Its length in bytes. */
  size: Integer;
  /** The CRC-32C of its bytes, as 8 hexadecimal digits. */
  crc32c: string;
  /** Its content type. */
  contentType: string;
  /** When it was last written. */
  modified: string;
  /** Its metadata, as plain text. It is omitted if there is none. */
  metadata?: Record<string, string> | null;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  versioning?: VersioningEntry | null;
  /** For a top-level directory, the time at which it began to keep versions, if that is known. */
  versionedSince?: string | null;
  /** The same number as `revision`. Pass it as the parameter `version` to read exactly these bytes. */
  version?: Integer;
  /** `path` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  pathText?: string | null;
}

export interface FileListAnswer {
  /** The files, in the byte order of their paths. */
  items: Array<FileEntry>;
  /** With `delimiter`: the directories, percent-encoded and in byte order. Each ends with the delimiter. */
  prefixes: Array<string>;
  /** The cursor of the next page, or null on the last page. */
  next: string | null;
  /** `prefixes` as plain text, if any of them differs. */
  prefixTexts?: Array<string> | null;
}

export interface FileWriteAnswer {
  /** Its path, percent-encoded. */
  path: string;
  /** The revision of its last change, which is its entity tag. */
  revision: Integer;
  /** Its length in bytes. */
  size: Integer;
  /** The CRC-32C of its bytes, as 8 hexadecimal digits. */
  crc32c: string;
  /** Its content type. */
  contentType: string;
  /** When it was last written. */
  modified: string;
  /** Its metadata, as plain text. It is omitted if there is none. */
  metadata?: Record<string, string> | null;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  versioning?: VersioningEntry | null;
  /** For a top-level directory, the time at which it began to keep versions, if that is known. */
  versionedSince?: string | null;
  /** The same number as `revision`. Pass it as the parameter `version` to read exactly these bytes. */
  version?: Integer;
  /** `path` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  pathText?: string | null;
  /** The bucket of the path. */
  bucket: Integer;
  /** The least number of durable copies of the name and of any block that the request wrote. */
  durability: number;
  /** The id of the request. */
  requestId: string;
}

export interface FilterBody {
  /** The names from the document down to the value. `[]` stands for each element of an array. */
  path: Array<string>;
  /** The kind of the member. Without one, each value of the conditions matches only values of its own JSON type. */
  kind?: string | null;
  /** The value that it must have. */
  equal?: unknown;
  /** The values of which it must have one, in place of `equal`. */
  anyOf?: Array<unknown> | null;
  /** An exclusive lower bound. */
  greaterThan?: unknown;
  /** An inclusive lower bound. */
  atLeast?: unknown;
  /** An exclusive upper bound. */
  lessThan?: unknown;
  /** An inclusive upper bound. */
  atMost?: unknown;
  /** The prefix of a text. */
  startsWith?: string | null;
  /** Whether texts that differ only in case are the same. */
  ignoreCase?: boolean;
  /** The value that counts if the member is omitted. */
  default?: unknown;
  /** With 2, `default` also applies if the enclosing object is omitted, and so on. It is 1 by default. */
  levels?: number | null;
  /** A value that it must not have. In an array, no element may have it. */
  notEqual?: unknown;
  /** The values that it must not have, in place of `notEqual`. */
  noneOf?: Array<unknown> | null;
  /** Whether the query fails if it meets a document that omits the member. */
  required?: boolean;
}

export interface GetBody {
  /** The key, percent-encoded. */
  key?: string | null;
  /** The prefix, in place of `key`. */
  prefix?: string | null;
  /** The most records to read for a prefix: from 1 to 1,000, and 100 by default. */
  limit?: number | null;
  /** Whether to count the records with the prefix instead of reading them. */
  count?: boolean | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
  /** The first key of a range, in place of `key`. With `prefix`, it narrows that. */
  start?: string | null;
  /** The end of a range, exclusive. With `prefix`, it narrows that. */
  end?: string | null;
}

export interface GuardBody {
  /** The key, percent-encoded. */
  key: string;
  /** The revision of its last change; 0 if it must have no record. */
  revision?: Integer | null;
  /** Whether it must have a record. */
  exists?: boolean | null;
  /** The value that it must have, as base64. */
  value?: string | null;
  /** The value as plain text, in place of `value`. */
  text?: string | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
}

export interface HeldLockAnswer {
  /** The name of the lock, percent-encoded. */
  name: string;
  /** The token for keep-alives, protected writes and the release. */
  lock: string;
  /** The fencing token. It is higher for each later holder. */
  fence: Integer;
  /** How long the lock outlives the last keep-alive. */
  ttl: string;
}

export interface IncrementAnswer {
  /** The key, percent-encoded. */
  key: string;
  /** The new number. */
  value: Integer;
  /** The revision of the write. */
  revision: Integer;
  /** The bucket of the key. */
  bucket: Integer;
  /** How many full replicas had stored the write durably. */
  durability: number;
  /** The id of the request. */
  requestId: string;
}

export interface IncrementBody {
  /** The key, percent-encoded. */
  key: string;
  /** The amount to add; 1 by default. */
  by?: Integer | null;
  /** The lowest result allowed. */
  min?: Integer | null;
  /** The highest result allowed. */
  max?: Integer | null;
  /** The time to live of the record if the increment creates it. An existing record keeps its expiry. */
  ttl?: string | null;
  /** When the record expires if the increment creates it, in place of `ttl`. */
  expires?: string | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
}

export interface IndexAnswer {
  /** Its name. */
  name: string;
  /** `building`, `ready`, `failed` or `dropped`. */
  state: string;
  /** Its members, in the order in which they sort. */
  members: Array<MemberEntry>;
  /** Whether two documents may not have the same values. */
  unique: boolean;
  /** Whether texts that differ only in case are the same. */
  ignoreCase: boolean;
  /** How many builds were requested. */
  generation: number;
  /** If it has failed and the caller may list the documents: up to 20 that do not fit. */
  problems: Array<DocumentProblemEntry>;
  /** Whether names match only in their exact case. Otherwise one in another case counts if the exact one is absent. */
  exactCase?: boolean;
}

export interface IndexBody {
  /** One to four members, in the order in which they sort. */
  members: Array<MemberEntry>;
  /** Up to 64 letters, digits, `-`, `.` and `_`. It may be omitted if the path names the index. */
  name?: string | null;
  /** Whether two documents may not have the same values. */
  unique?: boolean;
  /** Whether texts that differ only in case are the same. */
  ignoreCase?: boolean;
  /** Whether names match only in their exact case. Otherwise one in another case counts if the exact one is absent. */
  exactCase?: boolean;
}

export interface JobEntry {
  /** The percent-encoded key of its record. It changes when the job moves. */
  key: string;
  /** Identifies the job in all its states. */
  token: string;
  /** `due`, `delayed`, `running` or `dead`. */
  state: string;
  /** When the job is due, when its claim ends, or when it died. */
  at: string;
  /** The attempts that have started. */
  attempts: number;
  /** The value; the text of the record if that is not a job. */
  value: unknown;
  /** The id that the job was given, or else its token. It is missing if the record is not a job. */
  id?: string | null;
  /** When the job was enqueued, if that is known. */
  enqueuedAt?: string | null;
  /** Why the last attempt failed. */
  error?: string | null;
  /** The time of the schedule that this job is for. */
  scheduledFor?: string | null;
}

export interface JobsAnswer {
  /** The jobs. */
  items: Array<JobEntry>;
  /** The cursor of the next page; null on the last page. */
  next: string | null;
}

export interface MemberEntry {
  /** The names from the document down to the value. `[]` stands for each element of an array. */
  path: Array<string>;
  /** `text`, `number`, `boolean`, `time`, `duration` or `guid`. */
  kind: string;
  /** The value that counts if the member is omitted. */
  default?: unknown;
  /** Whether a document that omits the member is refused. */
  required?: boolean;
  /** Whether this member ignores case even if its index does not. */
  ignoreCase?: boolean;
  /** With 2, `default` and `required` also apply if the enclosing object is omitted, and so on. It is 1 by default. */
  levels?: number | null;
}

export interface MoveFileBody {
  /** The path of the file, percent-encoded. */
  from: string;
  /** Its new path. */
  to: string;
}

export interface ObstacleEntry {
  /** A stable code for programs. */
  code: string;
  /** The other datacenter that cannot take over, or null if the obstacle concerns no particular one. */
  datacenter: string | null;
  /** How many buckets it concerns. */
  buckets: number;
  /** A description for people. */
  detail: string;
}

export interface PartAnswer {
  /** Its number, from 1 to 10,000. */
  number: number;
  /** Its length in bytes. */
  size: Integer;
  /** The CRC-32C of its bytes, as 8 hexadecimal digits. */
  crc32c: string;
  /** When it arrived. */
  modified: string;
}

export interface PartBody {
  /** Its number. */
  number: number;
  /** The checksum that it must have. */
  crc32c?: string | null;
}

export interface PatchDocumentBody {
  /** The name of the collection, as plain text. */
  collection: string;
  /** The id of the document, as plain text. */
  id: string;
  /** A JSON Merge Patch (RFC 7396) that is an object. A member with the value null is removed. */
  patch: object;
  /** A condition of the transaction: the revision of the document. */
  revision?: Integer | null;
  /** A condition of the transaction: whether the document exists. */
  exists?: boolean | null;
  /** The keyspace of the collection, if it is not that of the request. */
  keyspace?: string | null;
}

export interface ProblemAnswer {
  /** The kind of error, as a URI that ends in the code. */
  type: string;
  /** A short sentence that is the same for every error of this kind. */
  title: string;
  /** The HTTP status. */
  status: number;
  /** Describes the error in this request. It contains no values, and keys only of refused documents. */
  detail: string;
  /** The stable code that programs should test. */
  code: 'bad-request' | 'cross-bucket' | 'range-too-large' | 'key-too-large' | 'unauthenticated' | 'forbidden' | 'not-found' | 'method-not-allowed' |
    'lock-held' | 'lease-limit' | 'not-a-number' | 'unsafe' | 'request-expired' | 'compacted' | 'precondition-failed' | 'count-differs' | 'lock-lost' |
    'lease-ended' | 'out-of-range' | 'keyspace-not-found' | 'keyspace-differs' | 'keyspace-deleting' | 'quota-exceeded' | 'value-too-large' |
    'unsupported-encoding' | 'idempotency-mismatch' | 'too-many-failures' | 'internal-error' | 'unavailable' | 'throttled' | 'disk-full' | 'memory-full' |
    'not-upgraded' | 'access-stale' | 'outcome-unknown' | 'checksum-mismatch' | 'invalid-part' | 'upload-not-found' | 'file-changed' | 'range-not-satisfiable' |
    'file-damaged' | 'backup-damaged' | 'duplicate-value' | 'invalid-document' | 'index-not-ready';
  /** The id of the request, for logs and outcome queries. */
  requestId: string;
  /** For `compacted`: the oldest available revision, or the oldest available time if the request named a time. */
  oldest?: unknown;
  /** For `count-differs`: how many records there are. */
  count?: Integer | null;
  /** The location of the mistake in a JSON body, as a JSON pointer (RFC 6901). */
  pointer?: string | null;
  failedGuard?: FailedGuardEntry | null;
  /** For `lock-held`: the fencing token of the holder, if it is known. */
  holder?: Integer | null;
  /** For a readiness probe: why the datacenter is not ready. */
  reasons?: Array<ReasonEntry> | null;
  /** For an ok-to-stop probe: the datacenter that must not be stopped. */
  datacenter?: string | null;
  /** For an ok-to-stop probe: how many buckets would lose their majority. */
  bucketCount?: number | null;
  /** For an ok-to-stop probe: the first 100 of those buckets. */
  buckets?: Array<Integer> | null;
  /** For an ok-to-stop probe: the reasons against stopping. */
  obstacles?: Array<ObstacleEntry> | null;
  /** For an ok-to-stop probe: the silo that answers, if a datacenter has added silos. */
  silo?: string | null;
  refusal?: RefusalEntry | null;
}

export interface PutAnswer {
  /** The key, percent-encoded. */
  key: string;
  /** The revision of the write. */
  revision: Integer;
  /** The bucket of the key. */
  bucket: Integer;
  /** How many full replicas had stored the write durably. */
  durability: number;
  /** The id of the request. */
  requestId: string;
  /** When the record expires, if it does. */
  expires?: string | null;
}

export interface PutBody {
  /** The key, percent-encoded. */
  key: string;
  /** The value, as base64. */
  value?: string | null;
  /** The value as plain text, in place of `value`. */
  text?: string | null;
  /** The content type of the value. */
  contentType?: string | null;
  /** The time to live, such as `30s`, or `never`. */
  ttl?: string | null;
  /** When the record expires, in place of `ttl`. */
  expires?: string | null;
  /** The lease to attach the record to. */
  lease?: string | null;
  /** A number that the application stores with the record. */
  flags?: number | null;
  /** The keyspace of the key, if it is not that of the request. */
  keyspace?: string | null;
  /** The 64-bit flags of a Consul record, in place of `flags`. */
  wideFlags?: Integer | null;
}

export interface PutDocumentBody {
  /** The name of the collection, as plain text. */
  collection: string;
  /** The id of the document, as plain text. */
  id: string;
  /** A JSON object. It is stored byte for byte. */
  document: object;
  /** The time to live, such as `30s`, or `never`. */
  ttl?: string | null;
  /** When the document expires, in place of `ttl`. */
  expires?: string | null;
  /** The lease to attach the document to. */
  lease?: string | null;
  /** A number that the application stores with the document. */
  flags?: number | null;
  /** A condition of the transaction: the revision of the document, or 0 if there must be none. */
  revision?: Integer | null;
  /** A condition of the transaction: whether the document exists. */
  exists?: boolean | null;
  /** The keyspace of the collection, if it is not that of the request. */
  keyspace?: string | null;
}

export interface QueryAnswer {
  /** The documents. */
  items: Array<DocumentEntry>;
  /** The cursor of the next page; null on the last page. */
  next: string | null;
  /** With `count`: the number of matches. */
  count?: Integer | null;
  guard?: CompareBody | null;
}

export interface QueryBody {
  /** The name of the index. */
  index: string;
  /** For each leading member, a value or `{"anyOf":[...]}`. Results are sorted by the following members, and then by id. */
  equal?: Array<unknown> | null;
  /** An exclusive lower bound. */
  greaterThan?: unknown;
  /** An inclusive lower bound. */
  atLeast?: unknown;
  /** An exclusive upper bound. */
  lessThan?: unknown;
  /** An inclusive upper bound. */
  atMost?: unknown;
  /** The prefix of a text. */
  startsWith?: string | null;
  /** Up to eight conditions on members that the index need not have. */
  where?: Array<FilterBody> | null;
  /** Whether the order is reversed. */
  descending?: boolean;
  /** The most documents: from 1 to 1,000, and 100 by default. */
  limit?: number | null;
  /** The `next` of the previous page. */
  cursor?: string | null;
  /** Whether to count the matches instead of returning them. */
  count?: boolean;
  /** For one value of a unique index: whether to return a condition that protects the result in a transaction. */
  guard?: boolean;
  /** A value that the member must not have. */
  notEqual?: unknown;
  /** The values that the member must not have, in place of `notEqual`. */
  noneOf?: Array<unknown> | null;
  /** The `$version` that the caller writes. The query then fails while a document has an incompatible one. */
  version?: number | null;
  /** With `version`: the `$compatibleWith` that the caller writes. */
  compatibleWith?: number | null;
}

export interface QueueAnswer {
  /** Its name. */
  name: string;
  /** The jobs that wait for a worker, including those whose claim has expired. */
  due: Integer;
  /** The jobs that wait for their time. */
  delayed: Integer;
  /** The jobs that a worker holds. */
  running: Integer;
  /** The jobs that have used up their attempts. */
  dead: Integer;
  /** How long the first due job has been due. */
  oldestAge: string;
}

export interface ReasonEntry {
  /** A stable code for programs. */
  code: string;
  /** A description for people. */
  detail: string;
  /** Whether the datacenter is not ready because of it. */
  blocking: boolean;
}

export interface ReceiptBody {
  /** The receipt from the claim. */
  key: string;
  /** Replaces the time of a store for tests. */
  now?: string | null;
}

export interface RecordEntry {
  /** Its key, percent-encoded. */
  key: string;
  /** The revision of its last change. */
  revision: Integer;
  /** The length of its value in bytes. */
  size: number;
  /** The content type of its value. */
  contentType: string;
  /** The revision at which it was created. */
  createRevision: Integer;
  /** How many times it was written since it was created. */
  version: Integer;
  /** Its value, as base64. */
  value: string;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  /** The number that the application stored with it. */
  flags?: number | null;
  /** The 64-bit flags of a Consul record, if they do not fit into `flags`. */
  wideFlags?: Integer | null;
  /** `key` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  keyText?: string | null;
}

export interface RefusalEntry {
  /** The key of the document or schema, percent-encoded. */
  key: string;
  /** The name of the index, if the reason concerns one. */
  index?: string | null;
  /** For `invalid-document`: why it is invalid. */
  reason?: string | null;
  /** For `duplicate-value`: the key of the document that has the value, if the caller may read it. */
  holder?: string | null;
  /** The id of the document. */
  id?: string | null;
  /** The id of the holder. */
  holderId?: string | null;
}

export interface ScanAnswer {
  /** The records, in the order of their keys. */
  items: Array<ScanEntry>;
  /** The cursor of the next page, or null on the last page. */
  next: string | null;
  /** The revision that the page shows, if all keys of the range share a bucket. */
  revision?: Integer | null;
  /** With `consistency=uncommitted`: how many buckets are missing because none of their replicas is reachable. */
  lostBuckets?: number | null;
  /** With `deleted=known`: how many buckets have no history back to `at`. */
  incompleteBuckets?: number | null;
  /** With `incompleteBuckets`: the time since which all buckets know their deletions. */
  completeSince?: string | null;
}

export interface ScanEntry {
  /** Its key, percent-encoded. */
  key: string;
  /** The revision of its last change. */
  revision: Integer;
  /** The length of its value in bytes. */
  size: number;
  /** The content type of its value. */
  contentType: string;
  /** With `values=true`: its value, as base64. */
  value?: string | null;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  /** The number that the application stored with it, unless that is 0. */
  flags?: number | null;
  /** The 64-bit flags of a Consul record, if they do not fit into `flags`. */
  wideFlags?: Integer | null;
  /** `key` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  keyText?: string | null;
}

export interface ScheduleBody {
  /** The value of each job: any JSON of at most 128 KiB. */
  value: unknown;
  /** A cron expression with five fields, or with six if the first is the second. */
  cron?: string | null;
  /** The IANA time zone of `cron`, such as `Europe/Paris`; UTC by default. */
  zone?: string | null;
  /** The interval, from 1 s to 366 days. */
  every?: string | null;
  /** Replaces the time of a store for tests. */
  now?: string | null;
}

export interface ScheduleEntry {
  /** Its id, which its jobs have too. */
  id: string;
  /** The value of each job. */
  value: unknown;
  /** When the next job is due. */
  next: string;
  /** The cron expression. */
  cron?: string | null;
  /** The time zone of `cron`; missing for UTC. */
  zone?: string | null;
  /** The interval. */
  every?: string | null;
  /** The date and the time of day in the zone that `next` stands for. They stay if the rules of the zone change. */
  local?: string | null;
  /** Why this server cannot fire the schedule. */
  error?: string | null;
}

export interface SchedulesAnswer {
  /** The schedules. */
  items: Array<ScheduleEntry>;
  /** The cursor of the next page; null on the last page. */
  next: string | null;
}

export interface SelectionAnswer {
  /** How many jobs this request has changed. */
  count: number;
  /** Present if more jobs are left. Repeat the request with it. */
  through?: string | null;
}

export interface SelectionBody {
  /** The key of a job, from a list. */
  key?: string | null;
  /** The id of a job that waits for its first attempt. */
  id?: string | null;
  /** All jobs that are `due`, `delayed`, `waiting` (both of these), `running` or `dead`. */
  state?: string | null;
  /** With `state`: the value from the previous answer. */
  through?: string | null;
  /** Only for rescheduling: how long the jobs wait from now. */
  delay?: string | null;
  /** Only for rescheduling: when the jobs are due. */
  at?: string | null;
  /** Replaces the time of a store for tests. */
  now?: string | null;
}

export interface StepBody {
  put?: PutBody | null;
  delete?: DeleteBody | null;
  get?: GetBody | null;
  increment?: IncrementBody | null;
  commitFile?: CommitFileBody | null;
  moveFile?: MoveFileBody | null;
  deleteFile?: DeleteFileBody | null;
  getDocument?: DocumentStepBody | null;
  putDocument?: PutDocumentBody | null;
  patchDocument?: PatchDocumentBody | null;
  deleteDocument?: DocumentStepBody | null;
  enqueue?: EnqueueStepBody | null;
  cancelJob?: CancelJobBody | null;
  completeJob?: CompleteJobBody | null;
}

export interface StepEntry {
  /** For a put or a delete: what it did. */
  outcome?: string | null;
  /** For an increment: the new number. */
  value?: Integer | null;
  /** For a get with `count`: the number of records. */
  count?: Integer | null;
  /** For any other get: the records. */
  items?: Array<RecordEntry> | null;
  /** Whether the get has more records than `items` shows. */
  more?: boolean;
  /** Whether the transaction was a repetition, and the store no longer has the records that the get read. */
  compacted?: boolean;
  /** For the deletion of a range: the number of records that it removed. */
  deleted?: Integer | null;
  /** For `getDocument`: the id. */
  id?: string | null;
  /** For `getDocument`: the revision of the document, or 0 if there is none. */
  revision?: Integer | null;
  /** For `getDocument`: the JSON, or null if there is none. A record that is not a JSON object is in `items` instead. */
  document?: unknown;
  /** For `getDocument`: the key of its record, percent-encoded. */
  key?: string | null;
  /** For `getDocument`: when it expires. */
  expires?: string | null;
  /** For `getDocument`: the lease that it is attached to. */
  lease?: string | null;
  /** For `getDocument`: the number that the application stored with it. */
  flags?: number | null;
  /** For `enqueue`: false if a job with the same id was waiting. */
  added?: boolean | null;
  /** For `enqueue`: the token of the new job, or of the waiting one. */
  token?: string | null;
}

export interface TransactionAnswer {
  /** Whether the conditions held. It is present together with `results`. */
  succeeded?: boolean | null;
  /** The revision of the write. */
  revision: Integer;
  /** The bucket that executed it. */
  bucket?: Integer | null;
  /** How many full replicas had stored it durably. */
  durability?: number | null;
  /** The id of the request. */
  requestId?: string | null;
  /** The outcome of each operation, if the request has no `if`, `else`, get or increment. */
  operations?: Array<string> | null;
  /** The result of each step of the branch that ran. It is omitted if the request has only `guards`, puts and deletes. */
  results?: Array<StepEntry> | null;
}

export interface TransactionBody {
  /** The conditions in the older format. Use either this member or `if`. */
  guards?: Array<GuardBody> | null;
  /** The conditions. */
  if?: Array<CompareBody> | null;
  /** The operations to apply if all conditions hold. No key may be changed twice. */
  then?: Array<StepBody> | null;
  /** The operations to apply if a condition fails, on any keys. Without this member, the transaction fails instead. */
  else?: Array<StepBody> | null;
  /** The tokens of locks that the caller must still hold. */
  lock?: Array<string> | null;
}

export interface UploadAnswer {
  /** Its id. */
  upload: string;
  /** The path that the file gets, percent-encoded. */
  path: string;
  /** When it began. */
  created: string;
  /** When it is aborted unless another part arrives. */
  expires: string;
  /** In the response for one upload: its parts, in the order of their numbers. */
  parts?: Array<PartAnswer> | null;
  /** `path` as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters. */
  pathText?: string | null;
}

export interface UploadBody {
  /** The path that the file gets, percent-encoded. */
  path: string;
  /** Its content type. */
  contentType?: string | null;
  /** Its metadata, as plain text. */
  metadata?: Record<string, string> | null;
}

export interface VersioningEntry {
  /** Whether the path has no newer version. */
  latest: boolean;
  /** Whether it records the deletion of the file, and so has no bytes. */
  deleteMarker: boolean;
  /** Whether a legal hold keeps it from being deleted. */
  legalHold: boolean;
  /** The time until which object lock refuses to delete it. */
  retainUntil?: string | null;
  /** The mode of that retention: `governance` or `compliance`. */
  mode?: string | null;
  /** The revision that wrote it, which names it for as long as it is kept. */
  version?: Integer | null;
  /** When it came to its path. */
  since?: string | null;
  /** Whether it was written while versioning was off or suspended. */
  unversioned?: boolean | null;
  /** A digest of the ACL, the tags and the other headers that S3 stores with it; empty if there are none. */
  attributeDigest?: string | null;
}

export interface WatchAnswer {
  /** The changes; empty if the wait timed out. */
  events: Array<WatchEventEntry>;
  /** The token to pass as `from` in the next poll. */
  next: string;
}

export interface WatchEventEntry {
  /** `open`, `change`, `listed`, `progress`, `compacted`, `unavailable` or `failed`. */
  event: string;
  /** The token that resumes the watch after this event. */
  token?: string | null;
  /** The bucket that changed or was compacted. */
  bucket?: Integer | null;
  /** The revision of the changes. */
  revision?: Integer | null;
  /** When the changes were made. */
  time?: string | null;
  /** All changes of the revision. */
  changes?: Array<ChangeEntry> | null;
  /** For `compacted`: the oldest available revision. */
  oldest?: Integer | null;
  /** For `failed`: the error code. */
  code?: string | null;
  /** Why the watch ends. */
  detail?: string | null;
}

export interface WatchedRecordEntry {
  /** The revision of its last change. */
  revision: Integer;
  /** The revision at which it was created; 0 if it was removed. */
  createRevision: Integer;
  /** How many times it was written since it was created; 0 if it was removed. */
  version: Integer;
  /** Its value, as base64. */
  value?: string | null;
  /** The length of its value in bytes, if the value is left out. */
  size?: number | null;
  /** The content type of its value. */
  contentType?: string | null;
  /** When it expires. */
  expires?: string | null;
  /** The lease that it is attached to. */
  lease?: string | null;
  /** The number that the application stored with it, unless that is 0. */
  flags?: number | null;
  /** The 64-bit flags of a Consul record, if they do not fit into `flags`. */
  wideFlags?: Integer | null;
}
