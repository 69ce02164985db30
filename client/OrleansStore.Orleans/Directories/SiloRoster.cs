using System.Collections.Concurrent;

namespace OrleansStore.Orleans.Directories;

/// <summary>Recognizes the silos that the membership table no longer has. Safe for concurrent use.</summary>
/// <remarks>
/// Orleans takes an unknown silo for a new one if its directory entry has a later membership version than the table. After a table is deleted, the versions
/// start again, so the entries of the earlier table would count as alive.
/// </remarks>
/// <param name="isKnown">Whether this silo's view of the cluster has a silo, in any status.</param>
/// <param name="readTable">Reads the membership table, which may belong to any provider.</param>
internal sealed class SiloRoster(Func<SiloAddress, bool> isKnown, Func<CancellationToken, Task<MembershipTableData>> readTable)
{
    private const int MaxRemembered = 4096;

    // An address includes the start time of its silo, so a silo that is gone never returns.
    private readonly ConcurrentDictionary<SiloAddress, bool> _gone = new();

    /// <summary>Whether the silo of an entry has no row. A silo writes its row before any entry, so the table decides even if the view lags.</summary>
    public async ValueTask<bool> IsGoneAsync(SiloAddress? silo, CancellationToken cancellationToken)
    {
        if (silo is null || isKnown(silo) || (!_gone.ContainsKey(silo) && (await readTable(cancellationToken)).TryGet(silo) is not null))
        {
            return false;
        }

        if (_gone.TryAdd(silo, true) && _gone.Count > MaxRemembered)
        {
            _gone.Clear();
        }

        return true;
    }
}
