import { type Api, paginate } from './api.ts';
import { contentOf } from './entry.ts';
import { cleanUp, hasCode, StoreError, succeeds, unless } from './errors.ts';
import type { FileEntry } from './generated.ts';
import { ConnectionError } from './http.ts';
import type { Integer } from './json.ts';
import { decodeKey, encodeKey } from './keys.ts';
import type { CallOptions, Expiry, ReadOptions, WriteOptions } from './options.ts';
import { backoffMs, pause } from './time.ts';
import type { Transaction } from './transaction.ts';

/** Text, bytes, or a stream of either, such as a `Readable` or a `ReadableStream`. */
export type FileContent = string | Uint8Array | AsyncIterable<string | Uint8Array>;

export type FileInfo = Pick<FileEntry, 'revision' | 'crc32c' | 'contentType' | 'modified' | 'metadata' | 'expires'> & { path: string; size: number };

export interface UploadOptions extends CallOptions {
  contentType?: string;
  metadata?: Record<string, string>;
  /** The size of the parts; 8 MiB by default. An upload holds a few of them in memory, and can have 10,000. */
  partBytes?: number;
}

/** Bytes that are stored, but invisible until a transaction commits them. */
export interface Upload {
  readonly id: string;
  /** Frees the bytes, unless they were committed. */
  abort: (options?: CallOptions) => Promise<void>;
}

/** The files within a transaction. */
export interface TransactionFiles {
  commit: (upload: Upload, options?: Expiry) => void;
  delete: (path: string) => void;
}

interface Parts extends AsyncDisposable {
  /** Returns the next part, or undefined after the last one. */
  next: () => Promise<Uint8Array | undefined>;
}

const defaultPartBytes = 8 << 20;
const maxFruitlessRequests = 8;

export class Files {
  readonly #api: Api;

  /** @internal */
  constructor(api: Api) {
    this.#api = api;
  }

  /** Describes a file. Its `body` is downloaded as it is read, and continues with the same version at another endpoint after a failure. */
  async get(path: string, options: ReadOptions = {}): Promise<(FileInfo & { body: ReadableStream<Uint8Array> }) | undefined> {
    const file = await unless('not-found', this.#api.call('getFileInfo', { path: [path], query: { consistency: options.consistency }, options }));
    return file && { ...infoOf(file), body: ReadableStream.from(this.#download(path, file.revision, Number(file.size), options)) };
  }

  /** Creates or replaces a file, which appears whole or not at all. */
  async put(path: string, content: FileContent, options: UploadOptions & WriteOptions & Expiry = {}): Promise<FileInfo> {
    const { ttl, contentType = 'application/octet-stream', metadata = {}, partBytes = defaultPartBytes } = options;
    await using parts = readParts(content, options);
    const first = await parts.next() ?? new Uint8Array();
    if (first.length < partBytes) {
      const query = { ttl, ...Object.fromEntries(Object.entries(metadata).map(([name, value]) => [`meta.${name}`, value])) };
      return infoOf(await this.#api.call('putFile', { path: [path], query, headers: { 'Content-Type': contentType }, body: first, options }));
    }

    const upload = await this.#store(path, first, parts, options);
    try {
      return infoOf(await this.#api.call('commitUpload', { path: [upload.id], query: { ttl }, body: {}, options }));
    } catch (error) {
      if (!hasCode(error, 'outcome-unknown')) await cleanUp(`The upload of '${path}'`, upload.abort);
      throw error;
    }
  }

  /** Stores the bytes of a file for a transaction. */
  async upload(path: string, content: FileContent, options: UploadOptions = {}): Promise<Upload> {
    await using parts = readParts(content, options);
    return await this.#store(path, await parts.next() ?? new Uint8Array(), parts, options);
  }

  /** Deletes a file, and returns whether it existed. */
  delete(path: string, options: WriteOptions = {}): Promise<boolean> {
    return succeeds('not-found', this.#api.call('deleteFile', { path: [path], options }));
  }

  /** Lists files in the order of their paths. */
  async *list({ prefix, limit, consistency, signal }: ReadOptions & { prefix?: string; limit?: number } = {}): AsyncGenerator<FileInfo> {
    const files = paginate(page => this.#api.call('listFiles', { query: { ...page, prefix, consistency }, options: { signal } }), limit);
    for await (const file of files) yield infoOf(file);
  }

  /** Returns the calls that take part in a transaction. */
  in(tx: Transaction): TransactionFiles {
    return {
      commit: (upload, { ttl } = {}) => tx.write(this.#api, { commitFile: { upload: upload.id, ttl } }),
      delete: path => tx.write(this.#api, { deleteFile: { path: encodeKey(path) } }),
    };
  }

  async #store(path: string, first: Uint8Array, rest: Parts, { contentType, metadata, signal }: UploadOptions): Promise<Upload> {
    const { upload: id } = await this.#api.call('beginUpload', { body: { path: encodeKey(path), contentType, metadata }, options: { signal } });
    const upload: Upload = { id, abort: (options = {}) => unless('upload-not-found', this.#api.call('abortUpload', { path: [id], options })) };
    try {
      for (let number = 1, body: Uint8Array | undefined = first; body; number++, body = await rest.next()) {
        await this.#api.call('putPart', { path: [id, String(number)], body, options: { signal } });
      }

      return upload;
    } catch (error) {
      await cleanUp(`The upload of '${path}'`, upload.abort);
      throw error;
    }
  }

  async *#download(path: string, version: Integer, size: number, { consistency, signal }: ReadOptions): AsyncGenerator<Uint8Array> {
    for (let offset = 0, failures = 0; offset < size; ) {
      const call = { path: [path], query: { version, consistency }, headers: { Range: `bytes=${offset}-` }, options: { signal } };
      const { response, chunks, leave } = await this.#api.send('getFile', call, reply => reply);
      try {
        // A proxy may ignore the range.
        let skip = response.statusCode === 206 ? 0 : offset;
        for await (const chunk of chunks) {
          const fresh = chunk.subarray(Math.min(skip, chunk.length));
          skip -= chunk.length - fresh.length;
          if (fresh.length === 0) continue;
          offset += fresh.length;
          failures = 0;
          yield fresh;
        }

        if (offset < size) throw new ConnectionError('The response is too short.', true);
      } catch (cause) {
        signal?.throwIfAborted();
        if (++failures === maxFruitlessRequests) throw new StoreError('unavailable', `The download of '${path}' keeps failing at byte ${offset}.`, { cause });
        leave();
        await pause(backoffMs(20, failures), signal);
      }
    }
  }
}

function infoOf({ path, revision, size, crc32c, contentType, modified, metadata, expires }: FileEntry): FileInfo {
  return { path: decodeKey(path), revision, size: Number(size), crc32c, contentType, modified, metadata, expires };
}

/** The pipe reads ahead while a part is being sent, and lets the signal end the wait for a source that has stalled. */
function readParts(content: FileContent, { partBytes = defaultPartBytes, signal }: UploadOptions): Parts {
  const reader = ReadableStream.from(partsOf(content, partBytes)).pipeThrough(new TransformStream<Uint8Array, Uint8Array>(), { signal }).getReader();
  return {
    next: async () => (await reader.read()).value,

    // Cancelling closes the source. It only fails by repeating an error of the stream, which must not replace the outcome of the write.
    [Symbol.asyncDispose]: async () => {
      await Promise.allSettled([reader.cancel()]);
    },
  };
}

/** Cuts content into parts of one size. Only the last one is shorter. */
async function* partsOf(content: FileContent, partBytes: number): AsyncGenerator<Uint8Array, undefined> {
  if (!Number.isInteger(partBytes) || partBytes < 1) throw new RangeError(`'partBytes' must be a positive integer, but is ${partBytes}.`);
  let pending: Uint8Array[] = [];
  let free = partBytes;
  for await (const chunk of typeof content === 'string' || content instanceof Uint8Array ? [content] : content) {
    for (let rest = contentOf(chunk).bytes; rest.length > 0; ) {
      // The copy lets a source use its buffer again.
      const piece = Buffer.from(rest.subarray(0, free));
      rest = rest.subarray(piece.length);
      pending.push(piece);
      free -= piece.length;
      if (free > 0) continue;
      yield Buffer.concat(pending);
      [pending, free] = [[], partBytes];
    }
  }

  if (pending.length > 0) yield Buffer.concat(pending);
}
