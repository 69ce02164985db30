using System.Globalization;

namespace OrleansStore.Grains.Clustering;

/// <summary>A membership table without a database: each silo has a copy in memory, and merges those of its siblings into it. Safe for concurrent use.</summary>
/// <remarks>
/// A silo starts as a cluster of one, so it needs no quorum and no other silo. A write is conditional only on the local copy, so a partition yields two
/// clusters. That is safe for the store, whose replicas are tied to locked folders, but not for grains that rely on a single activation.
/// </remarks>
internal sealed class GossipMembershipTable(SiloAddress self) : IMembershipTable
{
    private readonly Lock _gate = new();
    private volatile MembershipCopy _copy = new(self, 0, []);
    private DateTime _forgetBefore;

    public MembershipCopy Copy => _copy;

    /// <summary>Sends the copy to the other silos after a local write. It must not throw.</summary>
    public Func<Task> PublishAsync { get; set; } = static () => Task.CompletedTask;

    /// <summary>Merges the copy of a sibling, and returns whether the version has changed.</summary>
    public bool Merge(MembershipCopy other)
    {
        lock (_gate)
        {
            var before = _copy;
            var rows = Array.FindAll(other.Rows, row => !IsDefunct(row) || before.StatusOf(row.SiloAddress) != SiloStatus.None);
            _copy = before.Merge(other with { Rows = rows });
            return _copy.Version != before.Version;
        }
    }

    public Task InitializeMembershipTable(bool tryInitTableVersion) => Task.CompletedTask;

    public async Task<MembershipTableData> ReadAll()
    {
        // Orleans reads in a tight loop while it waits for a version that a sibling's message has mentioned. The delay keeps that loop from using a core.
        await Task.Delay(1);
        return Read(static _ => true);
    }

    public Task<MembershipTableData> ReadRow(SiloAddress key) => Task.FromResult(Read(row => row.SiloAddress.Equals(key)));

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => WriteAsync(entry, tableVersion, isNew: true);

    // The tag of every row is the version of the table.
    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) => WriteAsync(entry, tableVersion, isNew: false);

    public Task UpdateIAmAlive(MembershipEntry entry)
    {
        lock (_gate)
        {
            var rows = Array.ConvertAll(_copy.Rows, MembershipCopy.CopyOf);
            Array.Find(rows, row => row.SiloAddress.Equals(entry.SiloAddress))?.IAmAliveTime = entry.IAmAliveTime;
            _copy = _copy with { Rows = rows };
            return Task.CompletedTask;
        }
    }

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate)
    {
        lock (_gate)
        {
            _forgetBefore = beforeDate.UtcDateTime > _forgetBefore ? beforeDate.UtcDateTime : _forgetBefore;
            _copy = _copy with { Rows = Array.FindAll(_copy.Rows, row => !IsDefunct(row)) };
            return Task.CompletedTask;
        }
    }

    public Task DeleteMembershipTableEntries(string clusterId) => throw new NotSupportedException("The table ends with the last silo of its cluster.");

    private bool IsDefunct(MembershipEntry row) => row.Status == SiloStatus.Dead && row.IAmAliveTime < _forgetBefore;

    private MembershipTableData Read(Func<MembershipEntry, bool> isWanted)
    {
        var copy = _copy;
        var tag = copy.Version.ToString(CultureInfo.InvariantCulture);
        return new([.. copy.Rows.Where(isWanted).Select(row => Tuple.Create(MembershipCopy.CopyOf(row), tag))], new TableVersion(copy.Version, tag));
    }

    private async Task<bool> WriteAsync(MembershipEntry entry, TableVersion next, bool isNew)
    {
        lock (_gate)
        {
            if (next.Version != _copy.Version + 1 || isNew != (_copy.StatusOf(entry.SiloAddress) == SiloStatus.None))
            {
                return false;
            }

            _copy = new(_copy.Owner, next.Version, [.. _copy.Rows.Where(row => !row.SiloAddress.Equals(entry.SiloAddress)), MembershipCopy.CopyOf(entry)]);
        }

        await PublishAsync();
        return true;
    }
}
