using System.Collections.Immutable;
using System.Security.Claims;
using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>Ordered transactions and the namespace of the fronts, through the whole pipeline.</summary>
[Trait("Category", "Simulation")]
public sealed class OrderedRequestTests
{
    private static readonly StoreKey Own = new(NamespaceId.Fronts, "marker"u8.ToArray());

    [Fact]
    public void Transaction_IsAppliedOnce_AndReturnsItsRecords_ThroughEveryDatacenter()
    {
        using var store = new GuardedStore(count: 3, buckets: 1);
        var (events, _) = store.Watch(store.Anonymous, WatchRequest.ForRange(NamespaceId.Default, default), through: 2);
        var swap = new OrderedTransaction([OrderedStep.Put(Key("a"), "new"u8.ToArray(), PutOptions.ReturnPrevious), OrderedStep.Delete(Key("b"))]);
        var start = store.Execute(store.Anonymous, Of(OrderedStep.Put(Key("a"), "old"u8.ToArray(), flags: ulong.MaxValue), PutTo("b"))).Result.Revision;

        for (var through = 1; through <= 3; through++)
        {
            var result = store.Execute(store.Anonymous, new OrderedRequest(swap, new(RequestId.ForKey("swap"))), through).Result;
            var read = store.Execute(store.Anonymous, Of(OrderedStep.Read(Prefix(""), new() { AtRevision = start })), through).Result;
            var failed = store.Execute(store.Anonymous, Of(PutTo("c"), PutTo("d").Requiring(StepCondition.Missing(Key("c")))), through).Result;

            var previous = Assert.Single(result.Ordered!.Steps[0].Records);
            Assert.Equal((start.Next, "old", ulong.MaxValue, 1), (result.Revision, previous.GetText(), previous.WideFlags, result.Ordered.Steps[1].Count));
            Assert.Equal((start.Next, 2), (read.Revision, read.Ordered!.Steps[0].Records.Length));
            Assert.Equal((WriteStatus.PreconditionFailed, StepOutcome.ConditionFailed), (failed.Status, Assert.Single(failed.Ordered!.Failures()).Outcome));
        }

        store.RunFor(1);
        Assert.Equal(ulong.MaxValue, events.SelectMany(static each => each.Changes?.Changes ?? []).First().Record!.WideFlags);
    }

    [Fact]
    public void LargestResult_CrossesALink()
    {
        using var store = new GuardedStore(count: 3, buckets: 1);
        var value = new byte[(OrderedTransaction.MaxResultBytes / 3) - OrderedTransaction.ResultRecordOverheadBytes - 1];
        Array.ForEach(["a", "b", "c"], key => store.Execute(store.Anonymous, Of(OrderedStep.Put(Key(key), value, flags: ulong.MaxValue))));

        for (var through = 1; through <= 3; through++)
        {
            Assert.Equal(3, store.Execute(store.Anonymous, Of(OrderedStep.Read(Prefix(""))), through).Result.Ordered!.Steps[0].Records.Length);
        }
    }

    [Fact]
    public void Watch_ContinuesAcrossALift()
    {
        using var store = new GuardedStore(buckets: 1);
        var (events, end) = store.Watch(store.Anonymous, WatchRequest.ForRange(NamespaceId.Default, default));
        store.Execute(store.Anonymous, Of(PutTo("a")));

        var lifted = store.Execute(store.Anonymous, Of(OrderedStep.LiftRevision(new Revision(9000)))).Result;
        store.Execute(store.Anonymous, Of(PutTo("b")));
        store.RunFor(1);

        var mark = store.Execute(store.Anonymous, Of()).Result.Ordered!.CompactionMark;
        Assert.Equal((9000UL, 9000UL, false), (lifted.Revision.Value, mark.Value, end.IsCompleted));
        Assert.Equal(9001UL, events.SelectMany(static each => each.Changes?.Changes ?? []).Last().Revision.Value);
    }

    [Fact]
    public void EveryStepAndCondition_NeedsItsRight_EvenInABranchThatIsNotTaken()
    {
        using var store = new GuardedStore(buckets: 1);
        var alice = store.AddUser("alice", AccessRule.Of("w/", KeyRights.Write), AccessRule.Of("r/", KeyRights.Read));
        store.SetMode(AccessMode.On);
        var (hidden, foreign) = (StepCondition.Exists(Key("secret")), new LeaseId(new UInt128(store.Root.UserId, 1)));
        OrderedStep[] forbidden =
        [
            PutTo("r/1"), OrderedStep.Delete(Prefix("r/")), OrderedStep.Delete(Prefix("w")), OrderedStep.Read(Prefix("")), OrderedStep.Check(hidden),
            OrderedStep.If([hidden], [], []), PutTo("w/1").Requiring(StepCondition.Missing(Key("w/1")).Or(hidden)),
            OrderedStep.Put(Key("w/1"), default, lease: foreign), OrderedStep.EndLease(foreign), OrderedStep.Read(Own),
        ];

        Assert.All(forbidden, step => Assert.Equal(ErrorCode.Forbidden, store.Refuse(alice, Of(OrderedStep.If([], [], [step]))).Code));
        Assert.Equal(ErrorCode.Forbidden, store.Refuse(alice, Of(OrderedStep.Compact(new Revision(1)))).Code);
        Assert.Equal(ErrorCode.Forbidden, store.Refuse(alice, Of(OrderedStep.LiftRevision(new Revision(99)))).Code);
        Assert.Equal(ErrorCode.Unauthenticated, store.Refuse(store.Anonymous, Of()).Code);
        Assert.Equal(
            WriteStatus.Applied, store.Execute(alice, Of(PutTo("w/1"), OrderedStep.Read(Prefix("r/")), OrderedStep.Delete(Prefix("w/"), true))).Result.Status);
    }

    [Fact]
    public void RecordsOfFronts_AreHiddenFromOtherCallers_AndNeedSomeRight()
    {
        using var store = new GuardedStore(buckets: 1);
        var (writer, reader) = (store.AddUser("w", AccessRule.Of("w/", KeyRights.Write)), store.AddUser("r", AccessRule.Of("r/", KeyRights.Read)));
        var put = OrderedStep.Put(Own, default);
        Assert.Equal(ErrorCode.Forbidden, store.Refuse(store.Anonymous, new GetRequest(Own, ReadConsistency.Linearizable)).Code);
        Assert.Equal(ErrorCode.Forbidden, store.Refuse(store.Root, new ScanPageRequest(new ScanRequest(NamespaceId.Fronts))).Code);
        store.SetMode(AccessMode.On);

        Assert.Equal(WriteStatus.Applied, store.Finish(AsFront(writer, Of(put, PutTo("w/1")))).Result.Status);
        Assert.Equal(ReadStatus.Found, store.Finish(AsFront(reader, new GetRequest(Own, ReadConsistency.Linearizable))).Result.Status);
        Assert.Equal(ErrorCode.Forbidden, store.EndOf(AsFront(reader, Of(put))));

        Task<T> AsFront<T>(ClaimsPrincipal caller, StoreRequest<T> request) => store.Start(
            1, "default", service => service.ExecuteAsync(request, new(GuardedStore.Timeout, caller) { UsesFrontRecords = true }, default).AsTask());
    }

    [Fact]
    public void KeyspaceWithSeveralBuckets_AcceptsOnlyTheKeysOfOne()
    {
        using var store = new GuardedStore(buckets: 16);

        Assert.Equal(1, store.Execute(store.Anonymous, Of(PutTo("{p}/a"), OrderedStep.Delete(Prefix("{p}")))).Result.Ordered!.Steps[1].Count);
        Assert.Equal(ErrorCode.CrossBucket, store.Refuse(store.Anonymous, Of(OrderedStep.Read(Prefix("a/")))).Code);
        Assert.Equal(ErrorCode.CrossBucket, store.Refuse(store.Anonymous, Of([.. "abcdef".Select(static key => PutTo($"{key}"))])).Code);
    }

    private static OrderedRequest Of(params ImmutableArray<OrderedStep> steps) => new(new OrderedTransaction(steps));

    private static OrderedStep PutTo(string key) => OrderedStep.Put(Key(key), "1"u8.ToArray());

    private static KeyRange Prefix(string prefix) => KeyRange.Of(NamespaceId.Default, Encoding.UTF8.GetBytes(prefix));
}
