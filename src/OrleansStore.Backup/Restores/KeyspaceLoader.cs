using System.Runtime.CompilerServices;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Restores;
using OrleansStore.Files.Loading;
using OrleansStore.Service.Routing.Restores;

namespace OrleansStore.Backup.Restores;

/// <summary>Loads the records and files of one keyspace of a backup into closed buckets. Loading again changes nothing.</summary>
/// <param name="reader">The backup.</param>
/// <param name="channel">The keyspace that receives them. It may have another number of buckets.</param>
/// <param name="count">Receives the number of records and files that were just handled. It is called concurrently.</param>
internal sealed class KeyspaceLoader(BackupReader reader, RestoreChannel channel, Action<int> count)
{
    private const int ParallelBuckets = 8;
    private const int ParallelFiles = 8;
    private const int MaxFileAttempts = 10;

    // Limits the batches of one source bucket, whose records may go to many buckets.
    private const int MaxWaitingBytes = 8 * RecordBatch.FullBytes;

    private static readonly TimeSpan FileRetryDelay = TimeSpan.FromSeconds(1);

    private long _expired;

    /// <summary>The number of records and files that were left out because they have expired since the backup.</summary>
    public long Expired => Interlocked.Read(ref _expired);

    public async Task LoadAsync(KeyspaceRestore plan, VerifiedKeyspace contents, CancellationToken cancellationToken)
    {
        await Workers.ForEachAsync(plan.Source.Buckets, ParallelBuckets, (bucket, token) => LoadBucketAsync(bucket, contents, token), cancellationToken);
        await foreach (var files in contents.ReadIntactFilesAsync(cancellationToken))
        {
            await Workers.ForEachAsync(files, ParallelFiles, (file, token) => LoadFileAsync(file, plan.IsResumed, token), cancellationToken);
        }
    }

    private async Task LoadBucketAsync(BackupBucket source, VerifiedKeyspace contents, CancellationToken cancellationToken)
    {
        SortedDictionary<BucketId, RecordBatch> waiting = [];
        var waitingBytes = 0;
        await foreach (var chunk in contents.ReadSelectedAsync(source, cancellationToken))
        {
            var now = channel.Router.Wall;
            foreach (var (record, _) in chunk)
            {
                if (record.Key.Namespace == NamespaceId.System || FileJoin.Takes(record) || SkipIfExpired(record, now))
                {
                    continue;
                }

                var bucket = channel.Router.BucketOf(record.Key);
                var batch = waiting.TryGetValue(bucket, out var known) ? known : waiting[bucket] = new RecordBatch();
                waitingBytes -= batch.Bytes.Length;
                batch.Add(record);
                waitingBytes += batch.Bytes.Length;
                if (batch.Bytes.Length >= RecordBatch.FullBytes || waitingBytes >= MaxWaitingBytes)
                {
                    await SendAsync(waiting, cancellationToken);
                    waitingBytes = 0;
                }
            }
        }

        await SendAsync(waiting, cancellationToken);
    }

    private async Task SendAsync(SortedDictionary<BucketId, RecordBatch> batches, CancellationToken cancellationToken)
    {
        await Workers.ForEachAsync([.. batches], ParallelBuckets, (each, token) => channel.LoadAsync(each.Key, each.Value, token), cancellationToken);
        count(batches.Values.Sum(static batch => batch.Count));
        batches.Clear();
    }

    private async Task LoadFileAsync(BackupFile file, bool mayBeLoaded, CancellationToken cancellationToken)
    {
        if (SkipIfExpired(file.Name, channel.Router.Wall))
        {
            return;
        }

        for (var attempt = 1; !(mayBeLoaded || attempt > 1) || !await channel.HasFileAsync(file.Name.Key, cancellationToken); attempt++)
        {
            try
            {
                await new FileLoader(channel, file.Name).LoadAsync(file.Layout, ReadAsync(file, cancellationToken), cancellationToken);
                break;
            }
            catch (StoreException failure) when ((failure.IsTransient || failure.Code == ErrorCode.OutcomeUnknown) && attempt < MaxFileAttempts)
            {
                await Task.Delay(FileRetryDelay, channel.Router.Time, cancellationToken);
            }
        }

        count(1);
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(BackupFile file, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var blob in file.Blobs)
        {
            yield return await reader.ReadBlobAsync(blob, cancellationToken);
        }
    }

    private bool SkipIfExpired(StoreRecord record, WallTime now)
    {
        if (record.ExpiresAt <= now && !RestoreRules.OutlivesExpiry(record.Key.Namespace, record.Value.Span))
        {
            Interlocked.Increment(ref _expired);
            count(1);
            return true;
        }

        return false;
    }
}
