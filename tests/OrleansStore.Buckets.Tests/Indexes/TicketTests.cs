using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Indexes;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Indexes;

/// <summary>The bucket of a document, whose claim is in another bucket.</summary>
public sealed class TicketTests
{
    private static readonly byte[] Name = "users"u8.ToArray();
    private static readonly Transaction Put = Transaction.Of(Make.Put("users/@doc/ann", """{"email":"ann@example.com"}"""));

    private readonly Claimant _need;
    private BucketState _state = BucketState.Create(BucketLimits.Default);

    public TicketTests()
    {
        var email = new IndexDefinition("email", [new IndexMember(["email"], ValueKind.Text)], IsUnique: true, IgnoresCase: false);
        var state = CollectionState.None.Follow(Name, new CollectionSchema([email]), Make.At(0), readsUnits: true);
        _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Supported));
        _state.Write(0, new IndexStep.Install(Name, CollectionCopy.Of(state, new HashRange(0, 10, 0))).ToTransaction());
        _need = Assert.Single(NeededClaims.Of(_state.Write(0, Put, Make.WithKey("put"))).Claimants);
    }

    [Fact]
    public void Write_IsDecidedOnce_WhateverTicketsItsAttemptsHave()
    {
        var first = _state.Write(1, With(TicketKind.Granted), Make.WithKey("put"));

        Assert.Equal(WriteStatus.Applied, first.Status);
        Assert.All(
            [_state.Write(2, Put, Make.WithKey("put")), _state.Write(2, With(TicketKind.Taken), Make.WithKey("put"))],
            again => Assert.Equal((WriteStatus.Applied, first.Revision), (again.Status, again.Revision)));
    }

    [Fact]
    public void Duplicate_IsRememberedWithItsHolder_AlsoInASnapshot()
    {
        Assert.Equal(WriteStatus.DuplicateValue, _state.Write(1, With(TicketKind.Taken), Make.WithKey("put")).Status);
        Reload();

        var again = _state.Write(2, With(TicketKind.Granted), Make.WithKey("put"));

        Assert.Equal((WriteStatus.DuplicateValue, "email", Make.Key("users/@doc/bob")), (again.Status, again.Refusal!.Index, again.Refusal.Holder));
        Assert.Null(_state.ValueOf("users/@doc/ann"));
    }

    [Theory]
    [InlineData(29_999, WriteStatus.Applied)]
    [InlineData(30_000, WriteStatus.ClaimsNeeded)]
    public void Ticket_Expires(long at, WriteStatus expected) => Assert.Equal(expected, _state.Write(at, With(TicketKind.Granted)).Status);

    [Fact]
    public void Ticket_IsRespectedForItsGrace_AndThenFenced_AlsoInASnapshot()
    {
        Assert.Equal((Standing.Pending, Standing.Fenced), (Revoke(at: 199), Revoke(at: 200)));
        Reload();

        var renewed = Assert.Single(NeededClaims.Of(_state.Write(200, With(TicketKind.Granted))).Claimants);

        Assert.Equal(WriteStatus.Applied, _state.Write(201, With(TicketKind.Granted, renewed.Stamp)).Status);
        Assert.Equal(Standing.Holds, Revoke(at: 1000));
    }

    [Fact]
    public void Task_OutlivesTheDeletionOfAnEarlierOne_WhileTheTimeStandsStill()
    {
        AddAndDelete();
        var finish = new IndexStep.Finish([Assert.Single(Tasks())]).ToTransaction();
        _state.Write(1, finish);
        Assert.Empty(Tasks());
        Reload();

        AddAndDelete();
        _state.Write(1, finish);

        Assert.Single(Tasks());
    }

    [Fact]
    public void TaskCount_IsCopiedToBothHalvesOfASplit()
    {
        AddAndDelete();

        var (parent, child) = new StateSplit(_state, default).Run(default, kept: null, moved: null);

        Assert.All([parent, child], static half => Assert.True(half.Records.TryGet(IndexKeys.TaskCount, out _)));
    }

    private void AddAndDelete()
    {
        Assert.Equal(WriteStatus.Applied, _state.Write(1, With(TicketKind.Granted)).Status);
        Assert.Equal(WriteStatus.Applied, _state.Write(1, Transaction.Of(Operation.Delete(_need.Entry.Document))).Status);
    }

    private List<StoreKey> Tasks() => [.. _state.Records.Range(IndexKeys.AllOf(IndexRecord.ClaimTask)).Select(static task => task.DetachedKey)];

    private Transaction With(TicketKind kind, WallTime? stamp = null) => Put.WithTickets(ClaimTicket.Encode(
        [new ClaimTicket(kind, Succeeded: true, _need.Entry.Claim.Digest, _need.Entry.Id, stamp ?? _need.Stamp, Make.Value("bob"))]));

    private Standing Revoke(long at) =>
        (Standing)_state.Write(at, new IndexStep.Revoke([_need], TimeSpan.FromMilliseconds(200)).ToTransaction()).IndexData![0];

    private void Reload() => _state = Make.Decode(Make.Encode(_state.TakeView()));
}
