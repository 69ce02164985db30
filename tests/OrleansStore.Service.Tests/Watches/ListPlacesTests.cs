using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class ListPlacesTests
{
    private static readonly MonotonicTime Start = MonotonicTime.Zero;

    private readonly ListPlaces _places = new(static () => 2);

    [Fact]
    public void Keyspace_GetsOnePlace_WhenAnotherHoldsAll()
    {
        KeyspaceId[] requests = [new(1), new(1), new(1), new(2), new(2)];

        Assert.Equal([true, true, false, true, false], requests.Select(keyspace => _places.TryTake(keyspace, Start)));
    }

    [Fact]
    public void List_ReturnsItsPlaceAfterItsTurn_OnlyWhileOthersWait()
    {
        Assert.True(_places.TryTake(default, Start) && _places.TryTake(default, Start));
        var end = Start + ListPlaces.Turn;
        Assert.False(_places.MustReturn(Start, end));

        Assert.False(_places.TryTake(default, end));

        Assert.True(_places.MustReturn(Start, end));
        Assert.False(_places.MustReturn(end, end));
        Assert.False(_places.MustReturn(Start, end + ListPlaces.Turn));
        _places.Return(default);
        Assert.True(_places.TryTake(default, end));
    }
}
