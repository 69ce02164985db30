using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Restores;

/// <summary>Doubles an empty growing keyspace before a restore closes it. If that cannot begin, the keyspace doubles by itself after the restore.</summary>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="keyspace">The keyspace, with the policy that the restore sets.</param>
/// <param name="note">Receives the remarks for the operator.</param>
internal sealed class TargetDoubling(KeyspaceRouter router, KeyspaceWish keyspace, Action<string> note)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    /// <summary>Returns when the keyspace has enough buckets for records of a size.</summary>
    /// <exception cref="StoreException">The doubling has begun, but does not end.</exception>
    public async Task RunAsync(long bytes, CancellationToken cancellationToken)
    {
        var (topology, name) = (router.Map.Topology, keyspace.Name);
        if ((name == Keyspace.DefaultName ? KeyspaceId.Default : topology.FindKeyspace(name)?.Id) is not { } id || !topology.SplitPlanOf(id).Grows
            || router.Status.Splits is not { } splits)
        {
            return;
        }

        var present = topology.CountOf(id).Value;
        var wanted = RestorePlan.CountBucketsFor(present, bytes, keyspace.Policy, topology.SplitPlanOf(id));
        if (wanted == present)
        {
            return;
        }

        if (await TryOrderAsync(splits, wanted, cancellationToken) is { } obstacle)
        {
            note($"Keyspace {name} is loaded into {present} buckets instead of {wanted}, and doubles later. {obstacle}");
            return;
        }

        for (var since = router.Now; splits.Describe(name) is var status && status.Buckets < status.WantedBuckets;)
        {
            if (router.Now - since > MaxWait)
            {
                throw new StoreException(
                    ErrorCode.Unavailable,
                    $"The keyspace {name} has not doubled to {wanted} buckets within {Durations.Format(MaxWait)}. Repeat the restore when it has. "
                        + status.WaitsFor,
                    isTransient: true);
            }

            await Task.Delay(PollInterval, router.Time, cancellationToken);
        }

        note($"Keyspace {name} was doubled to {wanted} buckets in use, so that its records fit.");
    }

    /// <returns>The reason why the doubling was not ordered; null if it was.</returns>
    private async Task<string?> TryOrderAsync(ISplitControl splits, int buckets, CancellationToken cancellationToken)
    {
        // A restore needs only a majority. A doubling needs every voter, and cannot be cancelled.
        if (router.Map.Topology.Silos.FirstOrDefault(silo => !router.Environment.Client.IsReachable(silo.Id)) is { } silent)
        {
            return $"{silent.Name} cannot be reached.";
        }

        try
        {
            await splits.SplitAsync(keyspace.Name, buckets, isDryRun: false, cancellationToken);
            return null;
        }
        catch (StoreException refusal) when (!refusal.IsTransient)
        {
            return refusal.Message;
        }
    }
}
