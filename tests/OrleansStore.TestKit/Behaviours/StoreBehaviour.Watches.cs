using System.Text;
using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Watches.</content>
public abstract partial class StoreBehaviour
{
    [ContractFact]
    public async Task Watch_TellsWhatHappensToItsKeys_InOrder()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await using var events = Store.WatchAsync(WatchRequest.ForRange(NamespaceId.Default, Key("w/").Bytes), stop.Token).GetAsyncEnumerator(stop.Token);
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(WatchEventKind.Open, events.Current.Kind);

        var first = await PutAsync(Key("w/a"), "1");
        await PutAsync(Key("other"), "no");
        (await Store.PutAsync(Key("w/a"), Bytes("22"), contentType: "text/plain")).ThrowIfNotApplied();
        (await Store.DeleteAsync(Key("w/a"))).ThrowIfNotApplied();
        (await Store.Transact().Put(StoreKey.FromText($"{_id}w/{{p}}x"), "x").Put(StoreKey.FromText($"{_id}w/{{p}}y"), "y").CommitAsync()).ThrowIfNotApplied();
        var changes = await TakeChangesAsync(events, 5);

        var own = changes.Where(change => change.Key == Key("w/a")).ToList();
        Assert.Equal([RecordChangeKind.Put, RecordChangeKind.Put, RecordChangeKind.Delete], own.Select(change => change.Kind));
        Assert.Equal(("1", "22"), (Encoding.UTF8.GetString(own[0].Record!.Value.Span), Encoding.UTF8.GetString(own[1].Record!.Value.Span)));
        Assert.Equal((first.Revision, first.Revision, 2UL, "text/plain"),
            (own[0].Revision, own[1].Record!.CreateRevision, own[1].Record!.Version, own[1].Record!.ContentType));
        Assert.Single(changes.Where(change => change.Key != Key("w/a")).Select(change => change.Revision).Distinct());
    }

    [ContractFact]
    public async Task Watch_GoesOnFromAToken_AndListsWhatIsThere()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await PutAsync(Key("old"), "1");
        var request = WatchRequest.ForKey(Key("old"));
        string? token = null;
        await foreach (var told in Store.WatchAsync(request with { Initial = true }, stop.Token))
        {
            Assert.All(told.Changes?.Changes ?? [], change => Assert.Equal("1", Encoding.UTF8.GetString(change.Record!.Value.Span)));
            if (told.Kind == WatchEventKind.Listed)
            {
                token = told.Token;
                break;
            }
        }

        await PutAsync(Key("old"), "2");
        await using var resumed = Store.WatchAsync(request with { From = token, IncludeValues = false }, stop.Token).GetAsyncEnumerator(stop.Token);
        var change = Assert.Single(await TakeChangesAsync(resumed, 1));
        Assert.Equal((1, true, 2UL), (change.Record!.ValueBytes, change.Record.Value.IsEmpty, change.Record.Version));
        Assert.Equal(ErrorCode.BadRequest, (await Assert.ThrowsAsync<StoreException>(async () =>
        {
            await foreach (var told in Store.WatchAsync(request with { From = "nonsense" }, stop.Token))
            {
                Assert.Fail($"A watch from nowhere tells {told}.");
            }
        })).Code);
    }

    private static async Task<List<RecordChange>> TakeChangesAsync(IAsyncEnumerator<WatchEvent> events, int count)
    {
        List<RecordChange> changes = [];
        while (changes.Count < count && await events.MoveNextAsync())
        {
            changes.AddRange(events.Current.Changes?.Changes ?? []);
        }

        return changes;
    }
}
