using System.Runtime.CompilerServices;
using OrleansStore.Grains.Routing;

namespace OrleansStore.Grains.Tests.Calls;

[Trait("Category", "Quick")]
public sealed class ClientBacklogsTests
{
    private readonly ClientBacklogs _backlogs = new(static () => 160);

    [Fact]
    public void EachClient_GetsHalfOfWhatIsLeft_AndOneResponseOfAnySize()
    {
        List<Action>[] waiting = [Fill("first"), Fill("second"), Fill("third")];

        Assert.Equal([8, 4, 2], waiting.Select(static responses => responses.Count));
        Assert.True(_backlogs.TryAdd(Client("fourth"), 1000, out var large));
        Assert.True(_backlogs.TryAdd(Client("fifth"), 1000, out _));
        Assert.False(_backlogs.TryAdd(Client("fourth"), 1, out _));
        GC.KeepAlive((waiting, large));
    }

    [Fact]
    public void SentResponse_ReleasesItselfAndAllEarlierOnes_Once()
    {
        var waiting = Fill("client");

        waiting[2]();
        waiting[0]();

        Assert.Equal(3, Fill("client").Count);
        GC.KeepAlive(waiting);
    }

    [Fact]
    public void SentRefusal_ReleasesTheResponsesThatWereDropped()
    {
        var dropped = Fill("client");
        Assert.False(_backlogs.TryAdd(Client("client"), 10, out var refusal));

        refusal();

        Assert.Equal(8, Fill("client").Count);
        GC.KeepAlive(dropped);
    }

    [Fact]
    public void Backlog_Ends_WhenItsResponsesAreCollected()
    {
        Abandon();

        GC.Collect();

        Assert.Equal(8, Fill("next").Count);
    }

    private static GrainId Client(string name) => GrainId.Create("client", name);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Abandon() => Assert.NotEmpty(Fill("gone"));

    private List<Action> Fill(string client)
    {
        List<Action> waiting = [];
        while (_backlogs.TryAdd(Client(client), 10, out var onSent))
        {
            waiting.Add(onSent);
        }

        return waiting;
    }
}
