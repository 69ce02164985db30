using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Writes the chunks and blobs of one run, and reads each of them back. Safe for concurrent use.</summary>
internal sealed class ObjectUploader(StoreFolder folder, BackupId run, ObjectCodec codec, UnfinishedRuns unfinished)
{
    private readonly List<Task> _pending = [];
    private long _objects;
    private long _writtenBytes;
    private long _resumedBytes;

    public ObjectCodec Codec => codec;

    public ObjectFiles Files { get; } = new(folder, codec);

    public long WrittenBytes => Interlocked.Read(ref _writtenBytes);

    /// <summary>The size of the objects that were taken over from unfinished runs.</summary>
    public long ResumedBytes => Interlocked.Read(ref _resumedBytes);

    /// <summary>Encodes an object and starts to write it. The caller may reuse <paramref name="plain"/> at once.</summary>
    /// <returns>The reference, which is valid only after the task has succeeded.</returns>
    public (ObjectReference Reference, Task Stored) Start(string area, ReadOnlySpan<byte> plain, string hash, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(plain.Length, ObjectReference.MaxBytes);
        if (unfinished.Find(area, hash) is { } saved)
        {
            Interlocked.Add(ref _resumedBytes, saved.StoredBytes);
            return (saved, Task.CompletedTask);
        }

        var stored = codec.Encode(plain, associatedData: []);
        var reference = new ObjectReference(run, Interlocked.Increment(ref _objects), hash, plain.Length, stored.Length, Castagnoli.Append(0, stored.Span));
        var upload = UploadAsync(area, reference, stored, cancellationToken);
        lock (_pending)
        {
            _pending.RemoveAll(task => task.IsCompletedSuccessfully);
            _pending.Add(upload);
        }

        return (reference, upload);
    }

    /// <summary>Waits for all uploads, including those of buckets that were given up. Their failures were reported to those buckets or do not matter.</summary>
    public async Task DrainAsync()
    {
        Task all;
        lock (_pending)
        {
            all = Task.WhenAll(_pending);
        }

        await all.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task UploadAsync(string area, ObjectReference reference, PooledBytes stored, CancellationToken cancellationToken)
    {
        if (await folder.WriteAsync(ObjectFiles.NameOf(area, reference), stored.Memory, cancellationToken))
        {
            stored.Dispose();
        }

        await Files.CheckAsync(area, reference, cancellationToken);
        Interlocked.Add(ref _writtenBytes, reference.StoredBytes);
    }
}
