using System.Collections.Concurrent;
using OrleansStore.Backup.Cuts;

namespace OrleansStore.Backup.Exports;

/// <summary>One keyspace as of the cut of an export. A read changes nothing, so a page can be requested again. Safe for concurrent use.</summary>
/// <remarks>Every method throws <see cref="CutLostException"/> if no replica has the state any more.</remarks>
internal sealed class KeyspaceExport
{
    private const int ConcurrentBuckets = 8;

    // The caller holds a page of every bucket in order to merge them.
    private const int BytesOfAllPages = 32 * 1024 * 1024;

    private readonly Cut _cut;
    private readonly CutReader _reader;
    private readonly LeasedRecords _leases;
    private readonly ConcurrentDictionary<BucketId, DecidedBucket> _decided = new();

    // The buckets that were ever written. A keyspace that was created after the cut has none.
    private readonly List<BucketId> _buckets;

    /// <exception cref="StoreException">The cut does not have the whole keyspace.</exception>
    public KeyspaceExport(Cut cut, CutReader reader, KeyspaceId keyspace)
    {
        if (cut.Unavailable.Contains(keyspace) || cut.Placement.Topology.FindRestore(keyspace) is not null)
        {
            throw Lacks("A bucket of the keyspace had no majority when the export began, or the keyspace was being restored.");
        }

        (_cut, _reader, _leases) = (cut, reader, LeasedRecords.Of(cut, keyspace, reader, CancellationToken.None));
        _buckets = cut.Placement.In(keyspace) is { } map ? [.. map.Buckets.SelectMany(cut.HalvesOf).Where(bucket => cut.IndexOf(bucket).Value > 0)] : [];
    }

    /// <summary>Finds out what a range has.</summary>
    public async Task<ExportSummary> SummarizeAsync(ExportRange range, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<NamespaceId, bool> found = new();
        await Workers.ForEachAsync(_buckets, ConcurrentBuckets, SearchAsync, cancellationToken);
        return new ExportSummary(_buckets.Count, found.ContainsKey(NamespaceId.Default), found.Keys.Any(static space => space.HoldsFiles));

        async Task SearchAsync(BucketId id, CancellationToken stop)
        {
            var bucket = await DecideAsync(id, stop);
            foreach (var space in ((NamespaceId[])[NamespaceId.Default, NamespaceId.Files, NamespaceId.Versions]).Where(space => !found.ContainsKey(space)))
            {
                if (await _reader.ListAsync(bucket, range.KeyBefore(space), stop).TakeWhile(record => range.Reaches(space, record.Key)).AnyAsync(IsAlive, stop))
                {
                    found[space] = true;
                }
            }
        }
    }

    /// <summary>Reads the first records that a bucket has in a range.</summary>
    /// <param name="position">The position of the bucket, below <see cref="ExportSummary.Buckets"/>.</param>
    /// <param name="space">The namespace of the records.</param>
    /// <param name="range">Their keys.</param>
    /// <param name="cancellationToken">Ends the read.</param>
    public async Task<ExportPage> ReadAsync(int position, NamespaceId space, ExportRange range, CancellationToken cancellationToken)
    {
        if (position >= _buckets.Count)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The export has {_buckets.Count} buckets of this keyspace, so there is no bucket {position}.");
        }

        var page = await _reader.ReadPageAsync(await DecideAsync(_buckets[position], cancellationToken), range.KeyBefore(space), cancellationToken);
        List<ExportedRecord> records = [];
        var bytes = 0;
        foreach (var (i, packed) in page.Records.Index())
        {
            var record = packed.ToRecord();
            if (!range.Reaches(space, record.Key))
            {
                break;
            }

            if (IsAlive(record) && (space == NamespaceId.Default || record.Owner is null))
            {
                records.Add(new ExportedRecord(record, await FindLeaseEndAsync(record)));
            }

            bytes += packed.Bytes.Length;
            if (i == page.Records.Length - 1 ? page.HasMore : bytes >= BytesOfAllPages / _buckets.Count)
            {
                return new ExportPage(records, record.Key);
            }
        }

        return new ExportPage(records, Last: null);
    }

    private static StoreException Lacks(string reason) => new(ErrorCode.Unavailable, $"{reason} See 'ostore status', and export again.");

    private bool IsAlive(StoreRecord record) => !(record.ExpiresAt <= _cut.Time);

    private async ValueTask<WallTime?> FindLeaseEndAsync(StoreRecord record) => await _leases.FindLifetimeAsync(record) is not { } lifetime ? null
        : lifetime == LeasedRecords.Permanent ? WallTime.Max
        : _cut.Time + lifetime;

    private async ValueTask<DecidedBucket> DecideAsync(BucketId id, CancellationToken cancellationToken)
    {
        var bucket = _decided.GetValueOrDefault(id) ?? (_decided[id] = await _reader.DecideAsync(id, cancellationToken));
        return bucket.HasUndecided ? throw Lacks("The keyspace has an open transaction with another one that had no majority when the export began.") : bucket;
    }
}

/// <summary>The contents of a range of keys.</summary>
/// <param name="Buckets">The number of buckets to read.</param>
/// <param name="HasRecords">Whether the range has a record.</param>
/// <param name="HasFiles">Whether the path of a file or of an old version is in the range.</param>
internal sealed record ExportSummary(int Buckets, bool HasRecords, bool HasFiles);

/// <summary>Some records of one bucket, in key order.</summary>
/// <param name="Records">The records. There can be none although more follow.</param>
/// <param name="Last">The key after which the next page begins; null if none follows.</param>
internal sealed record ExportPage(IReadOnlyList<ExportedRecord> Records, StoreKey? Last);

/// <summary>A record of an export.</summary>
/// <param name="Record">The record.</param>
/// <param name="LeaseEnds">When it expires in a store that lacks its lease; null if it has no lease, or means nothing without it.</param>
internal sealed record ExportedRecord(StoreRecord Record, WallTime? LeaseEnds);
