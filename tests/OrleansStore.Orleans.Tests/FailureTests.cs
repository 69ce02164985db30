using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.Tests.Support;
using static OrleansStore.Orleans.Tests.Support.Entries;

namespace OrleansStore.Orleans.Tests;

/// <summary>The providers when the store is unreachable, loses a response, or refuses a write.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class FailureTests(StoreSilo silo)
{
    private readonly GrainId _grain = NewGrain();

    [Fact]
    public async Task EveryCall_Throws_WhenTheStoreIsUnreachable()
    {
        // A bound socket that does not listen refuses connections.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new HttpStore(new StoreClientOptions { Endpoints = [new($"http://{socket.LocalEndPoint}")], Timeout = TimeSpan.FromSeconds(0.2) });
        var (store, storage) = (StoreSilo.Wrap(client), silo.StorageOn(client));
        var members = new MembershipTable(store, "c");
        using var reminders = new ReminderTable(store, "s");
        var directory = new ActivationDirectory(store, "c", "d", AllSilosKnown, NullLogger<ActivationDirectory>.Instance);
        Task[] calls =
        [
            storage.ReadStateAsync("s", _grain, Cart.State()), storage.WriteStateAsync("s", _grain, Cart.State()),
            storage.ClearStateAsync("s", _grain, Cart.State()), members.InitializeMembershipTable(true), members.ReadAll(), members.ReadRow(Silo(1)),
            members.InsertRow(Member(1), new TableVersion(1, "0")), members.UpdateRow(Member(1), "1", new TableVersion(2, "1")),
            members.UpdateIAmAlive(Member(1)), members.CleanupDefunctSiloEntries(Noon), members.DeleteMembershipTableEntries("c"),
            reminders.StartAsync(default), reminders.ReadRow(_grain, "r"), reminders.ReadRows(_grain), reminders.ReadRows(0, 0),
            reminders.UpsertRow(Reminder(_grain)), reminders.RemoveRow(_grain, "r", "1"), directory.Lookup(_grain), directory.Register(Activation(_grain, 1)),
            directory.Unregister(Activation(_grain, 1)),
        ];

        await Assert.AllAsync(calls, async call => Assert.NotNull((await Assert.ThrowsAsync<OrleansException>(() => call)).GetStoreErrorCode()));
        await Assert.ThrowsAsync<SiloUnavailableException>(new GatewayList(members, TimeSpan.FromMinutes(1)).GetGateways);

        // This cleanup is optional, and an exception would stop the silo's later ones.
        await directory.UnregisterSilos([Silo(1)]);
    }

    [Fact]
    public async Task LostResponse_IsSettled_WhenTheWriteWasDecided()
    {
        var (storage, state, read) = (silo.StorageOn(LosingResponses()), Cart.State("tea"), Cart.State());

        await storage.WriteStateAsync("s", _grain, state);

        await storage.ReadStateAsync("s", _grain, read);
        Assert.Equal(("tea", read.ETag), (read.State!.Text, state.ETag));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("s", _grain, Cart.State("without an ETag")));
    }

    [Fact]
    public async Task LostRequest_IsAFailure_ThatCanBeRetried()
    {
        var state = Cart.State("tea");
        var faulty = new FaultyStore(silo.Http)
        {
            OnCommit = (_, _) => throw new OutcomeUnknownException(RequestId.ForKey(StoreSilo.NewName())),
            OnOutcome = _ => Task.FromResult<OutcomeResult?>(new OutcomeResult(OutcomeStatus.NeverApplied)),
        };

        var error = await Assert.ThrowsAsync<OrleansException>(() => silo.StorageOn(faulty).WriteStateAsync("s", _grain, state));

        Assert.Equal(ErrorCode.Unavailable, error.GetStoreErrorCode());
        await silo.StorageOn(silo.Http).WriteStateAsync("s", _grain, state);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UnknownOutcome_IsNeverReportedAsAFailedETag(bool isExpired)
    {
        var faulty = LosingResponses();
        faulty.OnOutcome = _ => isExpired ? Task.FromResult<OutcomeResult?>(new OutcomeResult(OutcomeStatus.Expired)) : throw new StoreException();
        var store = StoreSilo.Wrap(faulty);
        using var reminders = new ReminderTable(store, StoreSilo.NewName());
        Task[] calls =
        [
            silo.StorageOn(faulty).WriteStateAsync("s", _grain, Cart.State()), silo.StorageOn(faulty).ClearStateAsync("t", _grain, Cart.State()),
            new MembershipTable(store, StoreSilo.NewName()).InsertRow(Member(1), new TableVersion(1, "0")), reminders.RemoveRow(_grain, "r", "1"),
            new ActivationDirectory(store, "c", "d", AllSilosKnown, NullLogger<ActivationDirectory>.Instance).Register(Activation(_grain, 1)),
        ];

        await Assert.AllAsync(
            calls, async call => Assert.Equal(ErrorCode.OutcomeUnknown, (await Assert.ThrowsAsync<OrleansException>(() => call)).GetStoreErrorCode()));
    }

    [Theory]
    [InlineData(true, StoreLimits.DefaultMaxValueBytes)]
    [InlineData(false, StoreLimits.DefaultMaxValueBytes)]
    [InlineData(false, StoreLimits.MaxValueBytes)]
    public async Task LargeState_IsRefused_AndTheOldStateStays_WhenTheClientHasNoFiles(bool isOverHttp, int characters)
    {
        var client = new FaultyStore(isOverHttp ? silo.Http : silo.Services.GetRequiredService<IStore>());
        var (storage, state) = (silo.StorageOn(client), Cart.State(new string('x', 1_000_000)));
        await storage.WriteStateAsync("s", _grain, state);
        state.State!.Text = new string('x', characters);

        var error = await Assert.ThrowsAsync<OrleansException>(() => storage.WriteStateAsync("s", _grain, state));

        Assert.Equal(ErrorCode.ValueTooLarge, error.GetStoreErrorCode());
        Assert.Contains("Split the state", error.Message, StringComparison.Ordinal);
        await storage.ClearStateAsync("s", _grain, state);
    }

    [Fact]
    public async Task Clear_Fails_WhenAnotherActivationCreatedTheState()
    {
        var storage = silo.StorageOn(silo.Http);
        await storage.WriteStateAsync("s", _grain, Cart.State("tea"));

        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("s", _grain, Cart.State()));
    }

    private FaultyStore LosingResponses() => new(silo.Http)
    {
        OnCommit = async (transaction, _) =>
            throw new OutcomeUnknownException((await silo.Http.CommitAsync(transaction, new WriteOptions { IdempotencyKey = StoreSilo.NewName() })).RequestId),
    };
}
