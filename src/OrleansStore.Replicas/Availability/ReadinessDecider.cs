using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>Decides whether a datacenter should receive requests. This is the only place that makes the decision. Does no IO.</summary>
/// <remarks>
/// <para>A load balancer sends requests to the datacenters that are ready. A reason therefore blocks only if another datacenter would serve better. A problem
/// that affects the whole store, or that this datacenter can work around by forwarding requests, is only a warning. Otherwise a common fault would take every
/// datacenter out of the load balancer.</para>
/// <para>An operator replaces the next machine when the previous one is ready, so a joining datacenter is not ready until all its replicas vote.</para>
/// </remarks>
public static class ReadinessDecider
{
    // Reasons can contain exception messages, so limit how many are listed.
    private const int MaxNamed = 8;

    /// <summary>Computes the readiness from the given facts.</summary>
    public static Readiness Decide(ReadinessFacts facts)
    {
        ArgumentNullException.ThrowIfNull(facts);
        var reasons = ImmutableArray.CreateBuilder<ReadinessReason>();
        AddBlocking(reasons, facts);
        reasons.AddRange(facts.Health);
        AddWarnings(reasons, facts);
        return reasons.Count == 0 ? Readiness.Ready : new Readiness(reasons.ToImmutable());
    }

    private static void AddBlocking(ImmutableArray<ReadinessReason>.Builder reasons, ReadinessFacts facts)
    {
        Block(facts.IsStopping, ReadinessCodes.Stopping, $"This {facts.Subject} is stopping.");
        if (facts.WaitsFor is { } waitsFor)
        {
            Block(true, ReadinessCodes.NotFormed, $"The store is not formed: {waitsFor}.");
            return;
        }

        if (!facts.IsStorageOpen)
        {
            Block(true, ReadinessCodes.Opening, $"The storage of this {facts.Subject} is not open yet.");
            return;
        }

        Block(facts.StorageFailure is not null, ReadinessCodes.StorageFailed, facts.StorageFailure!);
        Block(facts.StorageFailure is null && facts.StorageImpediment is not null, ReadinessCodes.StorageStalled, facts.StorageImpediment!);
        if (facts.Joining is { } progress)
        {
            Block(
                true,
                ReadinessCodes.Joining,
                progress.Total == 0
                    ? $"This {facts.Subject} is joining the store."
                    : $"This {facts.Subject} is joining the store: {progress.Settled} of {progress.Total} buckets have been copied.");
        }

        if (!IsCutOff(facts.Buckets))
        {
            Block(facts is { Joining: null, CatchUp.IsDone: false }, ReadinessCodes.CatchingUp, DescribeCatchUp(facts));
        }
        else
        {
            Block(
                true,
                ReadinessCodes.NoMajority,
                $"For {facts.Buckets!.WithoutMajority} of {facts.Buckets.Total} buckets, no majority of the replicas can be " +
                $"reached{Describe(facts.Unreachable)}.");
        }

        void Block(bool isSo, string code, string text)
        {
            if (isSo)
            {
                reasons.Add(new ReadinessReason(code, text, IsBlocking: true));
            }
        }
    }

    private static void AddWarnings(ImmutableArray<ReadinessReason>.Builder reasons, ReadinessFacts facts)
    {
        if (facts.Buckets is { } buckets)
        {
            Warn(
                buckets.WithoutMajority > 0 && !IsCutOff(buckets), ReadinessCodes.BucketsWithoutMajority,
                $"For {buckets.WithoutMajority} of {buckets.Total} buckets, no majority of the replicas can be reached.");
            Warn(
                buckets.Lost > 0,
                ReadinessCodes.BucketsLost,
                $"{buckets.Lost} of {buckets.Total} buckets have permanently lost the majority of their replicas, because datacenters were replaced before " +
                $"others had joined. Their records can only be recovered from an export.");
        }

        if (facts.LockedKeys is { } locked)
        {
            Warn(
                true,
                ReadinessCodes.KeysLocked,
                $"Transactions have kept keys of {Describe(locked.Buckets)} locked for {locked.Longest.TotalSeconds:0} s. " +
                $"They need the vote of {Describe(locked.Awaited)}, and will finish automatically once a majority of the replicas there answers.");
        }

        Warn(facts.CatchUp is { IsDone: true, Missing: > 0 }, ReadinessCodes.CatchingUp, DescribeCatchUp(facts));
        foreach (var peer in IsCutOff(facts.Buckets) || facts.WaitsFor is not null ? [] : facts.Unreachable.Take(MaxNamed))
        {
            Warn(
                true,
                ReadinessCodes.DatacenterUnreachable,
                $"{peer.Title ?? $"Datacenter {peer.Name}"} cannot be reached{(peer.Reason is not { } reason ? string.Empty : $": {reason.TrimEnd('.')}")}.");
        }

        Warn(
            facts.FailedReplicas > 0,
            ReadinessCodes.ReplicasFailed,
            $"{facts.FailedReplicas} replicas have stopped and stay down until this {facts.Subject} is restarted. See its log for the cause.");
        Warn(
            facts.Unstable.Length > 0,
            ReadinessCodes.DatacenterUnstable,
            $"{string.Join(", ", facts.Unstable.Take(MaxNamed))} has failed repeatedly. It leads again once it has stayed healthy, for up to two minutes.");
        Warn(facts.TableDamage is not null, ReadinessCodes.RecordsDamaged, facts.TableDamage!);
        Warn(
            facts.IsDiskFull,
            ReadinessCodes.DiskFull,
            $"The disk reserve of this {facts.Subject} is used up, so it refuses writes. Deletes are accepted while a quarter of the reserve is free.");
        Warn(facts.IsMemoryShort, ReadinessCodes.MemoryShort, "This machine is low on memory.");
        Warn(
            facts.ClockComplaint is not null, ReadinessCodes.ClockOff, $"This {facts.Subject} does not lead any bucket: {facts.ClockComplaint?.TrimEnd('.')}.");

        void Warn(bool isSo, string code, string text)
        {
            if (isSo)
            {
                reasons.Add(new ReadinessReason(code, text, IsBlocking: false));
            }
        }
    }

    // A datacenter that reaches fewer than half of the buckets is on the smaller side of a partition, so another one serves more. If half of all datacenters
    // are down, the rest still serve the buckets that they can.
    internal static bool IsCutOff(BucketReach? buckets) =>
        buckets is not null && 2 * (buckets.WithoutMajority - buckets.Pinned.WithoutMajority) > buckets.Total - buckets.Pinned.Total;

    private static string DescribeCatchUp(ReadinessFacts facts) => facts.CatchUp.Missing == 0
        ? $"This {facts.Subject} is checking which writes it missed while it was unavailable."
        : $"This {facts.Subject} is catching up: {facts.CatchUp.Missing} buckets lack writes that were made while it was unavailable.";

    private static string Describe(ImmutableArray<string> buckets) =>
        $"{(buckets.Length == 1 ? "bucket" : "buckets")} " +
        $"{string.Join(", ", buckets.Take(MaxNamed))}{(buckets.Length > MaxNamed ? $" and {buckets.Length - MaxNamed} more" : string.Empty)}";

    private static string Describe(ImmutableArray<UnreachableDatacenter> datacenters) =>
        string.Concat(datacenters.Take(MaxNamed).Select(static datacenter => $"; {datacenter.Name}: {datacenter.Reason?.TrimEnd('.') ?? "no connection"}"));
}
