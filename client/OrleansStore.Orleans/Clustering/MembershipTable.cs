using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Clustering;

/// <summary>The membership table of one cluster. A row and the table version change in one transaction.</summary>
internal class MembershipTable(ProviderStore store, string ownClusterId) : IMembershipTable
{
    private const int MaxReadAttempts = 10;

    private readonly MembershipKeys _keys = new(ownClusterId);

    /// <summary>Checks that the table can be read. An empty table needs no record.</summary>
    public virtual async Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken) =>
        await store.GetAsync(_keys.Version, cancellationToken);

    public virtual async Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxReadAttempts; attempt++)
        {
            var items = await store.ScanAsync(_keys.Prefix, cancellationToken: cancellationToken).ToListAsync(cancellationToken);
            if (MembershipScan.TryAssemble(_keys, items) is { } table)
            {
                return table;
            }
        }

        throw ProviderFailure.Create(
            ErrorCode.Unavailable,
            $"In {MaxReadAttempts} reads, the membership table {_keys.Prefix} had rows that were newer than its version. Try again. "
            + $"If {_keys.Version} was deleted, stop the cluster and delete the rest of the table.");
    }

    public virtual async Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken)
    {
        var table = await ReadAllAsync(cancellationToken);
        return table.TryGet(key) is { } row ? new MembershipTableData(row, table.Version) : new MembershipTableData(table.Version);
    }

    public virtual Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken) =>
        TryWriteAsync(entry, Guard.NotExists(_keys.Row(entry.SiloAddress)), tableVersion, cancellationToken);

    public virtual Task<bool> UpdateRowAsync(MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken) =>
        TryWriteAsync(entry, ETag.ToGuard(_keys.Row(entry.SiloAddress), etag), tableVersion, cancellationToken);

    /// <summary>Records a heartbeat. Without a row it changes nothing, because no cleanup would ever remove the heartbeat.</summary>
    public virtual async Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken) => await store.TryCommitAsync(
        [Guard.Exists(_keys.Row(entry.SiloAddress))], [JsonRecord.Put(_keys.Heartbeat(entry.SiloAddress), entry.IAmAliveTime)], cancellationToken);

    /// <summary>Removes old rows of dead silos. The version stays the same, because Orleans treats a silo without a row as dead.</summary>
    public virtual async Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken)
    {
        foreach (var (entry, etag) in (await ReadAllAsync(cancellationToken)).Members)
        {
            var row = _keys.Row(entry.SiloAddress);
            if (entry.Status == SiloStatus.Dead && LastUpdateOf(entry) < beforeDate.UtcDateTime && ETag.ToGuard(row, etag) is { } unchanged)
            {
                // If the guard fails, another silo has just removed or updated the row.
                await store.TryCommitAsync([unchanged], [Operation.Delete(row), Operation.Delete(_keys.Heartbeat(entry.SiloAddress))], cancellationToken);
            }
        }
    }

    public virtual async Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken)
    {
        // Rows go first: a table with rows and no version cannot be read.
        var keys = new MembershipKeys(clusterId);
        await store.DeletePrefixAsync(keys.RowPrefix, cancellationToken);
        await store.DeletePrefixAsync(keys.Prefix, cancellationToken);
    }

    public Task InitializeMembershipTable(bool tryInitTableVersion) => InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    public Task<MembershipTableData> ReadAll() => ReadAllAsync(CancellationToken.None);

    public Task<MembershipTableData> ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => InsertRowAsync(entry, tableVersion, CancellationToken.None);

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    public Task UpdateIAmAlive(MembershipEntry entry) => UpdateIAmAliveAsync(entry, CancellationToken.None);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    public Task DeleteMembershipTableEntries(string clusterId) => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    private static DateTime LastUpdateOf(MembershipEntry entry) =>
        (entry.SuspectTimes ?? []).Select(static vote => vote.Item2).Append(entry.StartTime).Append(entry.IAmAliveTime).Max();

    private async Task<bool> TryWriteAsync(MembershipEntry entry, Guard? rowGuard, TableVersion next, CancellationToken cancellationToken)
    {
        if (rowGuard is null || GuardsOf(next) is not { } versionGuards)
        {
            return false;
        }

        Operation[] puts = [JsonRecord.Put(_keys.Row(entry.SiloAddress), SiloRecord.From(entry, next.Version)), JsonRecord.Put(_keys.Version, next.Version)];
        return await store.TryCommitAsync([rowGuard, .. versionGuards], puts, cancellationToken) is not null;
    }

    /// <summary>Returns the guards that the table is unchanged and at the preceding version, or null if no table can be.</summary>
    private Guard[]? GuardsOf(TableVersion next)
    {
        if (next is { Version: 1, VersionEtag: MembershipScan.EmptyTableETag })
        {
            return [Guard.NotExists(_keys.Version)];
        }

        return ETag.ToGuard(_keys.Version, next.VersionEtag) is { } unchanged
            ? [unchanged, Guard.ValueEquals(_keys.Version, JsonRecord.ToBytes(next.Version - 1))]
            : null;
    }
}
