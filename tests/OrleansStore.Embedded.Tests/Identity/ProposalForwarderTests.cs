using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;

namespace OrleansStore.Embedded.Tests.Identity;

[Trait("Category", "Unit")]
public sealed class ProposalForwarderTests
{
    private static readonly DatacenterId Acceptor = new(1);
    private static readonly Topology Present = Topology.Create(new TopologyDraft { Datacenters = [new Datacenter(Acceptor, "dc1")], BucketCount = 1 });

    private readonly TaskCompletionSource<bool> _answer = new();
    private readonly List<DatacenterId> _acceptors = [Acceptor];
    private readonly ProposalForwarder _forwarder;
    private int _calls;
    private int _ended;

    public ProposalForwarderTests() => _forwarder = new(() => Present, () => _acceptors, ProposeAsync, () => _ended++, TimeProvider.System);

    [Fact]
    public async Task Change_IsThrottled_UntilTheForwardedOneHasEnded()
    {
        var first = ChangeAsync();

        var refusal = await Assert.ThrowsAsync<StoreException>(ChangeAsync);
        Assert.Equal((ErrorCode.Throttled, 1, 0), (refusal.Code, _calls, _ended));

        _answer.SetResult(true);
        Assert.Same(Present, await first);
        Assert.Same(Present, await ChangeAsync());
        Assert.Equal((2, 2), (_calls, _ended));
    }

    [Fact]
    public async Task Change_IsLeftToTheSilo_OnceItHasBecomeAnAcceptor()
    {
        var first = ChangeAsync();
        _acceptors.Clear();

        Assert.Null(await ChangeAsync());

        _answer.SetResult(false);
        Assert.Null(await first);
    }

    private Task<Topology?> ChangeAsync() => _forwarder.TryChangeAsync(static present => present, CancellationToken.None);

    private Task<bool> ProposeAsync(DatacenterId acceptor, Topology next)
    {
        // A second call beside the first must fail the test instead of waiting with it.
        Assert.True(++_calls == 1 || _answer.Task.IsCompleted, "A second proposal was sent beside the first.");
        return _answer.Task;
    }
}
