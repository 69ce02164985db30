using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>Checks in one keyspace that every content has exactly one owner and all its blocks, and that every block can be read.</summary>
/// <remarks>
/// Each pass covers a range of content ids that has at most <paramref name="maxContents"/> owners, which must be 2 or more. The store keeps running, so the
/// lists are not of one moment. Each suspect entry is read again before it is reported.
/// <para>A content whose file is renamed during each of five lists could still be reported as having no owner.</para>
/// </remarks>
internal sealed class FileCheck(FileRecords records, BlockInspector inspector, FileCheckProgress progress, int maxContents)
{
    private const int ParallelBlocks = 8;

    // A list of the owners misses a content that is moved or undeleted meanwhile. That would have to happen during every one of these lists.
    private const int SearchesForOwners = 4;

    private readonly Dictionary<ContentId, OwnedContent> _owned = [];

    // The contents that are unreadable, or whose owner the list did not show.
    private readonly Dictionary<ContentId, FileFaultKind> _sought = [];

    /// <summary>The largest number of contents that a pass has held at its end.</summary>
    public int PeakContents { get; private set; }

    /// <exception cref="StoreException">Some records could not be read.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (ContentId? next = ContentId.None; next is { } start;)
        {
            next = await ReadOwnersAsync(start, cancellationToken);
            await InspectBlocksAsync(start, next, cancellationToken);
            foreach (var owner in _owned.Values.Where(static content => content.MayLackBlocks).Select(static content => content.Owner))
            {
                if (!await HasAllBlocksAsync(owner, cancellationToken) && await ReadIfUnchangedAsync(owner, cancellationToken) is { } record)
                {
                    progress.Add(FaultOf(FileFaultKind.MissingBlocks, owner, record));
                }
            }

            PeakContents = Math.Max(PeakContents, _owned.Count + _sought.Count);
            _owned.Clear();
        }

        await FindOwnersAsync(cancellationToken);
        progress.Complete();
    }

    private static FileFault FaultOf(FileFaultKind kind, ContentOwner owner, StoreRecord record) =>
        new(kind, owner.Content, ContentOwners.PathOf(record), owner.Kind, owner.OldVersion);

    /// <summary>Reads the owners of as many contents from a start as fit. Returns the exclusive end of their range, or null if all fit.</summary>
    private async Task<ContentId?> ReadOwnersAsync(ContentId start, CancellationToken cancellationToken)
    {
        ContentId? end = null;
        List<FileFault> faults = [];
        await foreach (var owner in records.ListOwnersAsync(cancellationToken))
        {
            if (owner.IsName && start == ContentId.None)
            {
                progress.CountFiles(1);
            }

            if (owner.Content == ContentId.None || owner.Content.Value < start.Value || owner.Content.Value >= end?.Value)
            {
                continue;
            }

            // The earlier owner existed before and after the later one was read, so both existed at once.
            if (_owned.TryGetValue(owner.Content, out var earlier) && await ReadIfUnchangedAsync(earlier.Owner, cancellationToken) is { } record)
            {
                faults.Add(FaultOf(FileFaultKind.TwoOwners, earlier.Owner, record));
            }

            _owned[owner.Content] = new OwnedContent(owner);
            if (_owned.Count > maxContents)
            {
                var postponed = _owned.Keys.OrderBy(static content => content.Value).Skip(maxContents * 3 / 4).ToList();
                postponed.ForEach(content => _owned.Remove(content));
                end = postponed[0];
            }
        }

        // A later pass reports the faults of the postponed contents.
        faults.FindAll(fault => _owned.ContainsKey(fault.Content)).ForEach(progress.Add);
        return end;
    }

    private async Task InspectBlocksAsync(ContentId start, ContentId? end, CancellationToken cancellationToken)
    {
        var endKey = end is { } bound ? ContentKeys.Of(ContentKind.Block, bound).Bytes : default;
        var scan = new ScanRequest(
            NamespaceId.Contents, new[] { (byte)ContentKind.Block }, ContentKeys.Of(ContentKind.Block, start).Bytes, endKey, ScanRequest.MaxLimit);
        await foreach (var blocks in records.ScanAsync(scan, cancellationToken).Chunk(ParallelBlocks))
        {
            var conditions = await Task.WhenAll(blocks.Select(block => inspector.InspectAsync(block, cancellationToken)));
            foreach (var (block, condition) in blocks.Zip(conditions))
            {
                // The search waits for the last block of a content, so that it is reported once.
                var content = ContentKeys.ContentOf(block.Key.Bytes.Span);
                if (_sought.Count >= maxContents && !_sought.ContainsKey(content))
                {
                    await FindOwnersAsync(cancellationToken);
                }

                Count(content, block, condition);
            }
        }
    }

    private void Count(ContentId content, StoreRecord block, BlockCondition condition)
    {
        progress.CountBlock(isDegraded: condition == BlockCondition.Degraded);
        if (_owned.TryGetValue(content, out var owned))
        {
            owned.BlockBytes += BlockRecord.Decode(block.Value).Length;
        }
        else
        {
            _sought.TryAdd(content, FileFaultKind.NoOwner);
        }

        if (condition is BlockCondition.Damaged or BlockCondition.Unreachable && _sought.GetValueOrDefault(content) != FileFaultKind.Damaged)
        {
            _sought[content] = condition == BlockCondition.Damaged ? FileFaultKind.Damaged : FileFaultKind.Unreachable;
        }
    }

    private async Task<bool> HasAllBlocksAsync(ContentOwner owner, CancellationToken cancellationToken)
    {
        // The path only serves to choose between two errors that mean the same here.
        var file = new StoreFileInfo { Path = $"{owner.Content}", Size = owner.Size!.Value, Content = owner.Content, HasLayout = owner.HasLayout };
        try
        {
            await new BlockFinder(records, file).FindAsync(0, file.Size, ReadConsistency.Linearizable, cancellationToken).CountAsync(cancellationToken);
            return true;
        }
        catch (StoreException failure) when (failure.Code is ErrorCode.FileDamaged or ErrorCode.Compacted)
        {
            return false;
        }
    }

    /// <summary>Reports the unreadable contents under their present paths, and the contents that have blocks and no owner.</summary>
    private async Task FindOwnersAsync(CancellationToken cancellationToken)
    {
        for (var search = 0; search < SearchesForOwners && _sought.Count > 0; search++)
        {
            await foreach (var owner in records.ListOwnersAsync(cancellationToken).Where(owner => _sought.ContainsKey(owner.Content)))
            {
                var kind = _sought[owner.Content];
                if (kind == FileFaultKind.NoOwner)
                {
                    _sought.Remove(owner.Content);
                }
                else if (await records.GetAsync(owner.Key, cancellationToken) is { } record)
                {
                    _sought.Remove(owner.Content);
                    progress.Add(FaultOf(kind, owner, record));
                }
            }

            // The blocks of a content go before its last owner.
            foreach (var content in _sought.Keys.ToList())
            {
                var prefix = ContentKeys.Of(ContentKind.Block, content);
                if ((await records.ScanPageAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, limit: 1), cancellationToken)).Records.IsEmpty)
                {
                    _sought.Remove(content);
                }
            }
        }

        foreach (var content in _sought.Keys.OrderBy(static content => content.Value))
        {
            progress.Add(new FileFault(FileFaultKind.NoOwner, content, Path: null, Owner: null));
        }

        _sought.Clear();
    }

    private async Task<StoreRecord?> ReadIfUnchangedAsync(ContentOwner owner, CancellationToken cancellationToken) =>
        await records.GetAsync(owner.Key, cancellationToken) is { } record && record.ModifyRevision == owner.Revision ? record : null;

    private sealed class OwnedContent(ContentOwner owner)
    {
        public ContentOwner Owner => owner;

        public long BlockBytes { get; set; }

        public bool MayLackBlocks => owner.Size is { } size && (owner.HasLayout || size != BlockBytes);
    }
}
