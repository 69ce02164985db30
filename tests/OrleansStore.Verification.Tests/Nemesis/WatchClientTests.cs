using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Tests.Nemesis;

/// <summary>Which refusals of a watch count against the store.</summary>
public sealed class WatchClientTests
{
    [Theory]
    [InlineData(false, true, 60, 3)]
    [InlineData(false, true, 0, 1)]
    [InlineData(false, false, 60, 1)]
    [InlineData(true, true, 60, 1)]
    public async Task Watch_IsAskedForAgain_OnlyWhileItCannotBeginYet(bool begins, bool isTransient, int patienceSeconds, int expectedCalls)
    {
        var store = new RefusingStore(begins, isTransient);
        var watch = new WatchClient(store, new KeyFamilies("k/", 4), new NemesisClock(TimeProvider.System));

        await watch.RunAsync(TimeSpan.FromSeconds(patienceSeconds), CancellationToken.None);

        Assert.Equal((expectedCalls, expectedCalls == 1), (store.Calls, watch.Failure is not null));
    }

    /// <summary>Fails the first two watches.</summary>
    private sealed class RefusingStore(bool begins, bool isTransient) : IStore
    {
        public int Calls { get; private set; }

        public async IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await Task.Yield();
            if (++Calls > 2 || begins)
            {
                yield return new WatchEvent(WatchEventKind.Open);
            }

            if (Calls <= 2)
            {
                throw new StoreException(ErrorCode.Unavailable, "Not now.", isTransient);
            }
        }

        public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask<OutcomeResult> GetOutcomeAsync(StoreKey key, RequestId requestId, OutcomeOptions? options = null,
            CancellationToken cancellationToken = default) => throw new NotSupportedException();
    }
}
