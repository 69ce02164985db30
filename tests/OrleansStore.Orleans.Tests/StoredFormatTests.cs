using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests;

/// <summary>Keys and values are a stored format. A change that fails these tests makes existing data unreadable.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class StoredFormatTests(StoreSilo silo)
{
    private readonly IStore _store = ((IStore)silo.Http).Namespace(StoreSilo.NewName());
    private readonly GrainId _grain = GrainId.Create("cart", "a/{b} é");

    [Fact]
    public async Task Records_HaveTheDocumentedKeysAndValues()
    {
        var table = new MembershipTable(StoreSilo.Wrap(_store), "c");
        var member = Entries.Member(5);
        member.AddSuspector(Entries.Silo(6), Entries.Noon);
        await table.InsertRow(member, (await table.ReadAll()).Version.Next());
        await table.UpdateIAmAlive(member);
        using var reminders = new ReminderTable(StoreSilo.Wrap(_store), "shop");
        await reminders.UpsertRow(Entries.Reminder(_grain));
        await new ActivationDirectory(StoreSilo.Wrap(_store), "c", "d", Entries.AllSilosKnown, NullLogger<ActivationDirectory>.Instance).Register(
            new GrainAddress { GrainId = _grain, SiloAddress = Entries.Silo(5), ActivationId = new(Guid.AllBitsSet), MembershipVersion = new(3) });
        await silo.StorageOn(_store).WriteStateAsync("items", _grain, new GrainState<int>(42));

        const string Time = "'2026-03-04T12:00:00.0000007Z'";
        var hash = $"{_grain.GetUniformHashCode():x8}";
        Assert.Equal(
            [
                "orleans/clusters/{c}/_version 1",
                "orleans/clusters/{c}/heartbeats/127.0.0.1:11111@5 " + Time,
                "orleans/clusters/{c}/silos/127.0.0.1:11111@5 {'tableVersion':1,'address':'127.0.0.1:11111@5','status':'Active','proxyPort':30000,"
                + $"'hostName':'host','siloName':'silo-5','roleName':null,'updateZone':0,'faultZone':0,'startTime':{Time},'aliveTime':{Time},"
                + $"'suspicions':[{{'by':'127.0.0.1:11111@6','time':{Time}}}]}}",
                "orleans/directory/c/d/cart/a%2F%7Bb%7D+%C3%A9 "
                + "{'silo':'127.0.0.1:11111@5','activation':'@ffffffffffffffffffffffffffffffff','membershipVersion':3}",
                $"orleans/reminders/shop/{{{hash[0]}}}/{hash}/cart/a%2F%7Bb%7D+%C3%A9/tick "
                + $"{{'grainType':'cart','grainKey':'a%2F%7Bb%7D\\u002B%C3%A9','name':'tick','startAt':{Time},'period':'400.00:00:00'}}",
                "orleans/state/shop/main/cart/a%2F%7Bb%7D+%C3%A9/items 42",
            ],
            await _store.ScanAsync().Select(item => $"{item.Key.GetText()} {item.GetText().Replace('"', '\'')}").ToListAsync());
        var state = await _store.GetAsync("orleans/state/shop/main/cart/a%2F%7Bb%7D+%C3%A9/items");
        Assert.Equal("application/vnd.orleansstore.grain-state", state!.ContentType);
    }

    [Fact]
    public void Segments_AreDistinctShortAndFreeOfSeparators()
    {
        var random = new Random(33);
        var inputs = Enumerable.Range(0, 5000)
            .Select(i => (byte[])[.. Enumerable.Repeat((byte)'x', random.Next(2) * random.Next(150, 165)), .. random.GetItems("x~%/{}+ 2F\0é"u8, i % 5)])
            .DistinctBy(Convert.ToHexString)
            .ToList();

        Assert.Distinct(inputs.Select(bytes => KeySegment.Of(bytes)));
        Assert.All(inputs, bytes => Assert.Matches("^[^/{}]{1,160}$", KeySegment.Of(bytes)));
        Assert.All(inputs, bytes => Assert.Equal(bytes, KeySegment.Unescape(KeySegment.Escape(bytes))));
        Assert.Equal(new string('x', 95) + "~fdb7f3c40645e79ca4c5d1638753243ccb283f5dd126ceb21de5fa7d40953c65", KeySegment.Of(new string('x', 161)));
    }

    [Fact]
    public async Task LongestKey_FitsInANamespace()
    {
        var name = new string('n', 5000);
        var storage = new State.GrainStorage(
            StoreSilo.Wrap(((IStore)silo.Http).Namespace(new string('n', StoreNamespace.MaxNameLength))), name, name,
            silo.Services.GetRequiredService<IGrainStorageSerializer>(), activators: null!);
        var state = Cart.State("tea");

        await storage.WriteStateAsync(name, GrainId.Create(name, name), state);

        Assert.True(state.RecordExists);
    }

    [Fact]
    public async Task State_OfAnotherContentType_IsRefused()
    {
        await _store.PutAsync(StoreKey.FromText("orleans/state/shop/main/cart/1/items"), "{}"u8.ToArray(), contentType: "text/plain").ThrowIfNotApplied();

        var error = await Assert.ThrowsAsync<OrleansException>(() => silo.StorageOn(_store).ReadStateAsync("items", GrainId.Create("cart", "1"), Cart.State()));

        Assert.Equal(ErrorCode.UnsupportedFormat, error.GetStoreErrorCode());
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"silo":"nonsense","activation":"@ffffffffffffffffffffffffffffffff","membershipVersion":3}""")]
    [InlineData("""{"silo":null,"activation":"nonsense","membershipVersion":3}""")]
    public async Task DamagedRecord_IsReportedWithItsKey(string value)
    {
        await _store.PutAsync(StoreKey.FromText("orleans/directory/c/d/cart/1"), Encoding.UTF8.GetBytes(value)).ThrowIfNotApplied();
        var directory = new ActivationDirectory(StoreSilo.Wrap(_store), "c", "d", Entries.AllSilosKnown, NullLogger<ActivationDirectory>.Instance);

        var error = await Assert.ThrowsAsync<OrleansException>(() => directory.Lookup(GrainId.Create("cart", "1")));

        Assert.Contains("orleans/directory/c/d/cart/1", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_DoNotExpire_InAKeyspaceWithADefaultTimeToLive()
    {
        await silo.Http.CreateKeyspaceAsync("expiring", new KeyspaceOptions { Buckets = 1, Policy = new() { DefaultTimeToLive = TimeSpan.FromHours(1) } });
        var source = new StoreSource(silo.Services, "The provider", new OrleansStoreProviderOptions { Keyspace = "expiring" }, allowsGrainStore: true);
        using var reminders = new ReminderTable(StoreSilo.Wrap(silo.Http.InKeyspace("expiring")), "shop");

        await silo.StorageOn(source.Store).WriteStateAsync("items", _grain, Cart.State("tea"));
        await reminders.UpsertRow(Entries.Reminder(_grain));

        Assert.Equal([null, null], await silo.Http.InKeyspace("expiring").ScanAsync().Select(item => item.ExpiresAt).ToListAsync());
    }
}
