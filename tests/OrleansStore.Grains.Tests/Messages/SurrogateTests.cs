using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Surrogates;

namespace OrleansStore.Grains.Tests.Messages;

/// <summary>What goes through a message comes out as it went in.</summary>
[Trait("Category", "Unit")]
public sealed class SurrogateTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();

    private static StoreKey Key => new(NamespaceId.System, new byte[] { 0, 255, 7 });

    [Fact]
    public void Transaction_KeepsGuardsAndOperations()
    {
        var lease = new RecordOwner(RecordOwnerKind.Lease, UInt128.MaxValue - 5);
        var sent = new Transaction(
            [
                Guard.Exists(Key), Guard.NotExists(Key), Guard.RevisionIn(Key, new Revision(1), new Revision(2)), Guard.RevisionNotIn(Key, new Revision(3)),
                Guard.ValueEquals(Key, new byte[] { 9 }),
            ],
            [
                Operation.Put(Key, new byte[] { 1, 2 }, "text/plain", Expiry.After(TimeSpan.FromSeconds(3)), lease, flags: 7),
                Operation.Put(StoreKey.FromText("b"), default, expiry: Expiry.At(new WallTime(5))),
                Operation.Delete(StoreKey.FromText("c")),
            ],
            StoreLimits.MaxValueBytes);

        var received = RoundTrip(sent);

        Assert.Equal(sent.Guards.Select(Describe), received.Guards.Select(Describe));
        Assert.Equal(sent.Operations.Select(Describe), received.Operations.Select(Describe));
    }

    [Fact]
    public void Roles_AreKept_UnderKindsThatEarlierReleasesRefuse()
    {
        Guard[] guards = [Guard.Exists(Key).ById(), Guard.NotExists(Key).As(StepRole.Job)];
        Operation[] steps = [Operation.Get(Key).ById(), Operation.Patch(Key, default), Operation.Put(StoreKey.FromText("b"), default).As(StepRole.Job)];

        var received = RoundTrip(new Transaction([.. guards], [.. steps]));

        Assert.Equal(guards.Select(static guard => (guard.Kind, guard.Role)), received.Guards.Select(static guard => (guard.Kind, guard.Role)));
        Assert.Equal(steps.Select(static step => (step.Kind, step.Role)), received.Operations.Select(static step => (step.Kind, step.Role)));
        Assert.All(guards, guard => Assert.False(Enum.IsDefined(new GuardConverter().ConvertToSurrogate(guard).Kind)));
        Assert.All(steps, step => Assert.False(Enum.IsDefined(new OperationConverter().ConvertToSurrogate(step).Kind)));
        Assert.ThrowsAny<Exception>(() => RoundTrip(Transaction.Of(Operation.Delete(Key).As(StepRole.Planned))));
    }

    [Fact]
    public void ExtendedTransaction_KeepsBothBranches_AndSoDoesItsAnswer()
    {
        var sent = new Transaction(
            [
                Guard.Compare(Key, CompareField.Version, CompareOperator.Greater, 5), Guard.Compare(Key, CompareOperator.Less, new byte[] { 9 }),
                Guard.CompareRange(Key, CompareField.Count, CompareOperator.Equal, 7), Guard.CompareRange(Key, CompareOperator.NotEqual, new byte[] { 8 }),
            ],
            [Operation.Get(Key), Operation.GetRange(Key, 3), Operation.CountRange(Key)],
            otherwise: [Operation.Increment(Key, -1, 0, 9)]);
        var answer = new WriteResult(WriteStatus.Applied, new Revision(2))
        {
            Succeeded = false,
            Operations = [OperationOutcome.Incremented, OperationOutcome.Read],
            Steps = [new StepResult { Number = -5 }, new StepResult { HasMore = true, IsCompacted = true }],
        };

        var received = RoundTrip(sent);

        Assert.Equal(
            sent.Guards.Select(guard => $"{Describe(guard)} {guard.Field} {guard.Operator} {guard.Number}"),
            received.Guards.Select(guard => $"{Describe(guard)} {guard.Field} {guard.Operator} {guard.Number}"));
        Assert.Equal(sent.Operations.Select(step => (step.Kind, step.Key, step.Limit)), received.Operations.Select(step => (step.Kind, step.Key, step.Limit)));
        Assert.Equal(
            sent.Otherwise.Select(step => (step.Kind, step.Key, step.By, step.Min, step.Max)),
            received.Otherwise.Select(step => (step.Kind, step.Key, step.By, step.Min, step.Max)));
        Assert.Equal(answer, RoundTrip(new RouterAnswer<WriteResult> { Result = answer }).Result);
        Assert.True(RoundTrip(new Transaction([Guard.Exists(Key)], [], otherwise: [])).HasOtherwise);
        Assert.False(RoundTrip(new Transaction([Guard.Exists(Key)], [])).HasOtherwise);
    }

    [Fact]
    public void ReadAnswer_KeepsTheRecord()
    {
        var record = new StoreRecord
        {
            Key = Key,
            Value = new byte[] { 4, 5 },
            ValueBytes = 2,
            ContentType = "a/b",
            CreateRevision = new Revision(1),
            ModifyRevision = new Revision(ulong.MaxValue),
            Version = 3,
            ExpiresAt = new WallTime(77),
            Owner = new RecordOwner(RecordOwnerKind.Intent, 5),
            Flags = uint.MaxValue,
        };
        var sent = new RouterAnswer<ReadResult>
        {
            Result = new ReadResult(ReadStatus.Found, record, new Revision(8), new LogIndex(9)) { RetryAfter = TimeSpan.FromSeconds(1) },
            Bucket = new BucketId(12, 3),
            RequestId = RequestId.ForKey("k"),
        };

        var received = RoundTrip(sent);

        Assert.Equal((sent.Bucket, sent.RequestId, sent.Refusal), (received.Bucket, received.RequestId, received.Refusal));
        Assert.Equal(record.Value.ToArray(), received.Result!.Record!.Value.ToArray());
        Assert.Equal(record with { Value = default }, received.Result.Record with { Value = default });
        Assert.Equal(sent.Result with { Record = null }, received.Result with { Record = null });
    }

    [Fact]
    public void OutcomeAnswer_KeepsTheResult()
    {
        var result = new WriteResult(WriteStatus.PreconditionFailed, new Revision(2))
        {
            FailedGuard = 1, Operations = [OperationOutcome.Missing], DurableCopies = 3, RetryAfter = TimeSpan.FromTicks(5),
        };

        var received = RoundTrip(new RouterAnswer<OutcomeResult> { Result = new OutcomeResult(OutcomeStatus.Rejected, result) });

        Assert.Equal(new OutcomeResult(OutcomeStatus.Rejected, result), received.Result);
    }

    [Fact]
    public void Watch_KeepsWhatItAsksAndWhatItIsTold()
    {
        var one = WatchRequest.ForKey(Key) with { From = "token", IncludeValues = false, IncludePrevious = true };
        Assert.True(RoundTrip(one).IncludePrevious);
        var range = WatchRequest.ForRange(NamespaceId.Default, new byte[] { 1 }, new byte[] { 1, 5 }, default) with { Initial = true };
        Assert.Equal(
            (one.Range, true, "token", false, false), (RoundTrip(one) is var o ? o.Range : default, o.Range.IsOneKey, o.From, o.Initial, o.IncludeValues));
        Assert.Equal((range.Range, null, true, true), (RoundTrip(range) is var r ? r.Range : default, r.From, r.Initial, r.IncludeValues));
        Assert.Equal(range.Prefix.ToArray(), r.Prefix.ToArray());

        var told = new WatchEvent(WatchEventKind.Change)
        {
            Token = "next",
            Bucket = new BucketId(3),
            Changes = new RevisionChanges(
                new Revision(9), new WallTime(77), [new RecordChange(RecordChangeKind.Delete, Key, new Revision(9), null) { LacksPrevious = true }]),
        };
        var received = RoundTrip(told);
        Assert.Equal(
            (told.Kind, told.Token, told.Bucket, told.Changes.Revision, told.Changes.Time),
            (received.Kind, received.Token, received.Bucket, received.Changes!.Revision, received.Changes.Time));
        Assert.Equal(told.Changes.Changes.AsEnumerable(), received.Changes.Changes.AsEnumerable());
        var end = new WatchEvent(WatchEventKind.Compacted) { Oldest = new Revision(5), Detail = "gone" };
        Assert.Equal(end, RoundTrip(end));
    }

    [Fact]
    public void Deletion_KeepsWhatItAsksAndItsAnswer()
    {
        var key = new StoreKey(NamespaceId.Default, Key.Bytes);
        var sent = new PrefixDeletion(key.Namespace, key.Bytes)
        {
            Id = "id", Expected = 7, IsDryRun = true, From = "next", Lock = new LockToken(key, new Revision(3), 4),
        };
        var received = RoundTrip(sent);
        Assert.Equal(
            (sent.Namespace, "id", 7L, true, "next", sent.Lock),
            (received.Namespace, received.Id, received.Expected, received.IsDryRun, received.From, received.Lock));
        Assert.Equal(sent.Prefix.ToArray(), received.Prefix.ToArray());
        Assert.Equal(
            new PrefixDeletionResult(WriteStatus.Throttled, 5) { Next = "x", RetryAfter = TimeSpan.FromSeconds(1) },
            RoundTrip(new PrefixDeletionResult(WriteStatus.Throttled, 5) { Next = "x", RetryAfter = TimeSpan.FromSeconds(1) }));
        Assert.Equal(OperationKind.DeleteRange, Assert.Single(RoundTrip(Transaction.Of(Operation.DeleteRange(key, 9))).Operations).Kind);
    }

    [Fact]
    public void Page_KeepsTheMomentItShows()
    {
        foreach (var moment in new[] { default, ReadMoment.At(new Revision(5)), ReadMoment.At(new WallTime(6)), ReadMoment.DeletedSince(new WallTime(7)) })
        {
            Assert.Equal(moment, RoundTrip(new ScanRequest(NamespaceId.Default) { Moment = moment }).Moment);
        }
    }

    [Fact]
    public void Refusal_KeepsItsReason()
    {
        var received = RoundTrip(new RouterAnswer<ScanAnswer> { Refusal = ErrorCode.Forbidden, Detail = "no" });

        Assert.Equal((ErrorCode.Forbidden, "no"), (received.Refusal, received.Detail));
        Assert.Null(received.Result);
    }

    [Fact]
    public void Ids_KeepTheirValues()
    {
        var session = SessionId.Create(new WallTime(1), 2, 3);

        Assert.Equal(RequestId.None, RoundTrip(RequestId.None));
        Assert.Equal(RequestId.ForSession(session, 9), RoundTrip(RequestId.ForSession(session, 9)));
        Assert.Equal(default, RoundTrip(default(RequestIdentity)));
        Assert.Equal(new RequestIdentity(RequestId.ForSession(session, 9), 7), RoundTrip(new RequestIdentity(RequestId.ForSession(session, 9), 7)));
        Assert.True(RoundTrip(default(StoreKey)).IsDefault);
        Assert.Equal(Key, RoundTrip(Key));
        Assert.Equal(new StreamId(UInt128.MaxValue), RoundTrip(new StreamId(UInt128.MaxValue)));
    }

    public void Dispose() => _services.Dispose();

    private static string Describe(Guard guard) => $"{guard.Kind} {guard.Key} {string.Join(',', guard.Revisions)} {Convert.ToHexString(guard.Value.Span)}";

    private static string Describe(Operation operation) =>
        $"{operation.Kind} {operation.Key} {Convert.ToHexString(operation.Value.Span)} {operation.ContentType} {operation.Expiry} {operation.Owner} "
        + $"{operation.Flags}";

    private T RoundTrip<T>(T value)
    {
        var serializer = _services.GetRequiredService<Serializer>();
        return serializer.Deserialize<T>(serializer.SerializeToArray(value))!;
    }
}
