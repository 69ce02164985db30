using System.Collections.Immutable;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Client.Tests;

/// <summary>Which keep-alives go together.</summary>
[Trait("Category", "Unit")]
public sealed class LeaseKeeperTests
{
    [Fact]
    public async Task KeepAlives_GoTogether_WhenTheyFallDueTogether()
    {
        var source = new CountingSource(static leases => [.. leases.Select(static lease => lease.Value == 5 ? null : (bool?)(lease.Value != 3))]);
        var keeper = new LeaseKeeper(source);
        var kept = Enumerable.Range(0, 2500).Select(id => KeepAsync(keeper, id)).ToArray();
        await source.SendBatchAsync(kept);

        Assert.Equal([500, 1000, 1000], source.Sizes.Order());
        Assert.Equal((true, false, null), (await kept[0], await kept[3], await kept[5]));
        await source.SendBatchAsync(KeepAsync(keeper, 7));
        Assert.Equal(1, source.Singles);
    }

    [Fact]
    public async Task KeepAlives_AllHearOfAFault_AndTheNextAreSent()
    {
        var faults = 1;
        var source = new CountingSource(leases => faults-- > 0 ? throw new StoreException(ErrorCode.Unavailable, "not now", isTransient: true)
            : [.. leases.Select(static _ => (bool?)true)]);
        var keeper = new LeaseKeeper(source);
        Assert.All(await source.SendBatchAsync(KeepAsync(keeper, 1), KeepAsync(keeper, 2)), static kept => Assert.Null(kept));
        Assert.All(await source.SendBatchAsync(KeepAsync(keeper, 1), KeepAsync(keeper, 2)), static kept => Assert.True(kept));
    }

    // The first caller sends for all.
    [Fact]
    public async Task KeepAlives_OfOthersGoOn_WhenTheFirstCallerGivesUp()
    {
        var source = new CountingSource(static leases => [.. leases.Select(static _ => (bool?)true)]);
        var keeper = new LeaseKeeper(source);
        using var end = new CancellationTokenSource();
        var first = keeper.KeepAsync(new LeaseId(1), TimeSpan.FromSeconds(5), end.Token).AsTask();
        var (second, third) = (KeepAsync(keeper, 2), KeepAsync(keeper, 3));
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal(new bool?[] { true, true }, await source.SendBatchAsync(second, third));
    }

    /// <returns>Null where nobody could say.</returns>
    private static async Task<bool?> KeepAsync(LeaseKeeper keeper, int lease)
    {
        try
        {
            return await keeper.KeepAsync(new LeaseId((UInt128)lease), TimeSpan.FromSeconds(5), CancellationToken.None);
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable)
        {
            return null;
        }
    }

    private sealed class CountingSource(Func<ImmutableArray<LeaseId>, ImmutableArray<bool?>> answer) : ILeaseSource
    {
        private readonly List<int> _sizes = [];
        private readonly FakeTimeProvider _time = new();

        public TimeProvider LeaseClock => _time;

        public int Singles { get; private set; }

        public IReadOnlyList<int> Sizes => _sizes;

        /// <summary>Ends the delay of the batch, and waits for the keep-alives in it.</summary>
        public Task<bool?[]> SendBatchAsync(params Task<bool?>[] keepAlives)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return Task.WhenAll(keepAlives);
        }

        public async ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken)
        {
            _sizes.Add(leases.Length);
            await Task.Yield();
            return answer(leases);
        }

        public ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken)
        {
            Singles++;
            return new(true);
        }

        public ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
