using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>Checks in one keyspace that every content has exactly one owner and all its blocks, and that every block can be read.</summary>
/// <remarks>The store keeps running, so the lists are not of one moment. Whatever looks wrong in them is read again before it is reported.</remarks>
internal sealed class FileCheck(FileRecords records, BlockInspector inspector, FileCheckProgress progress)
{
    private const int ParallelBlocks = 8;

    // A list of the owners misses a content that is moved or undeleted meanwhile. That would have to happen during every one of these lists.
    private const int SearchesForOwners = 4;

    private readonly Dictionary<ContentId, ContentOwner> _owners = [];
    private readonly Dictionary<ContentId, long> _blockBytes = [];
    private readonly Dictionary<ContentId, FileFaultKind> _unreadable = [];

    /// <exception cref="StoreException">Some records could not be read.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await ReadOwnersAsync(cancellationToken);
        var scan = new ScanRequest(NamespaceId.Contents, new[] { (byte)ContentKind.Block }, limit: ScanRequest.MaxLimit);
        await foreach (var blocks in records.ScanAsync(scan, cancellationToken).Chunk(ParallelBlocks))
        {
            var conditions = await Task.WhenAll(blocks.Select(block => inspector.InspectAsync(block, cancellationToken)));
            foreach (var (block, condition) in blocks.Zip(conditions))
            {
                Count(block, condition);
            }
        }

        var doubtful = _owners.Values.Where(owner => owner.Size is { } size && (owner.HasLayout || size != _blockBytes.GetValueOrDefault(owner.Content)));
        foreach (var owner in doubtful)
        {
            if (!await HasAllBlocksAsync(owner, cancellationToken) && await ReadIfUnchangedAsync(owner, cancellationToken) is { } record)
            {
                Add(FileFaultKind.MissingBlocks, owner, record);
            }
        }

        await FindOwnersAsync(cancellationToken);
        progress.Complete();
    }

    private async Task ReadOwnersAsync(CancellationToken cancellationToken)
    {
        await foreach (var owner in records.ListOwnersAsync(cancellationToken))
        {
            progress.CountFiles(owner.IsName ? 1 : 0);
            if (owner.Content == ContentId.None)
            {
                continue;
            }

            // The earlier owner existed before and after the later one was read, so both existed at once.
            if (_owners.TryGetValue(owner.Content, out var earlier) && await ReadIfUnchangedAsync(earlier, cancellationToken) is { } record)
            {
                Add(FileFaultKind.TwoOwners, earlier, record);
            }

            _owners[owner.Content] = owner;
        }
    }

    private void Count(StoreRecord block, BlockCondition condition)
    {
        var content = ContentKeys.ContentOf(block.Key.Bytes.Span);
        _blockBytes[content] = _blockBytes.GetValueOrDefault(content) + BlockRecord.Decode(block.Value).Length;
        progress.CountBlock(isDegraded: condition == BlockCondition.Degraded);
        if (condition == BlockCondition.Damaged)
        {
            _unreadable[content] = FileFaultKind.Damaged;
        }
        else if (condition == BlockCondition.Unreachable)
        {
            _unreadable.TryAdd(content, FileFaultKind.Unreachable);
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
        HashSet<ContentId> sought = [.. _unreadable.Keys, .. _blockBytes.Keys.Where(content => !_owners.ContainsKey(content))];
        for (var search = 0; search < SearchesForOwners && sought.Count > 0; search++)
        {
            await foreach (var owner in records.ListOwnersAsync(cancellationToken).Where(owner => sought.Contains(owner.Content)))
            {
                if (!_unreadable.TryGetValue(owner.Content, out var kind))
                {
                    sought.Remove(owner.Content);
                }
                else if (await records.GetAsync(owner.Key, cancellationToken) is { } record)
                {
                    sought.Remove(owner.Content);
                    Add(kind, owner, record);
                }
            }

            // The blocks of a content go before its last owner.
            foreach (var content in sought.ToList())
            {
                var prefix = ContentKeys.Of(ContentKind.Block, content);
                if ((await records.ScanPageAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, limit: 1), cancellationToken)).Records.IsEmpty)
                {
                    sought.Remove(content);
                }
            }
        }

        foreach (var content in sought.OrderBy(static content => content.Value))
        {
            progress.Add(new FileFault(FileFaultKind.NoOwner, content, Path: null, Owner: null));
        }
    }

    private async Task<StoreRecord?> ReadIfUnchangedAsync(ContentOwner owner, CancellationToken cancellationToken) =>
        await records.GetAsync(owner.Key, cancellationToken) is { } record && record.ModifyRevision == owner.Revision ? record : null;

    private void Add(FileFaultKind kind, ContentOwner owner, StoreRecord record) =>
        progress.Add(new FileFault(kind, owner.Content, ContentOwners.PathOf(record), owner.Kind));
}
