using System.Collections.Immutable;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Keep-alives of many leases.</summary>
internal sealed class KeepLeasesCall(IStoreRouter router, ImmutableArray<LeaseId> leases) : GrainCall<TimeSpan?[], ImmutableArray<bool?>>
{
    private readonly UInt128[] _leases = [.. leases.Select(static lease => lease.Value)];

    protected override ValueTask<RouterAnswer<TimeSpan?[]>> SendAsync(TimeSpan timeout) => router.KeepLeasesAsync(_leases, timeout);

    protected override Judgement<ImmutableArray<bool?>> Judge(TimeSpan?[] answer, RouterAnswer<TimeSpan?[]> whole) =>
        Array.TrueForAll(answer, static time => time is null)
        ? Judgement<ImmutableArray<bool?>>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", retryAfter: null)
        : Judgement<ImmutableArray<bool?>>.Decided([.. answer.Select(static time => time > TimeSpan.Zero ? true : time is null ? (bool?)null : false)]);
}
