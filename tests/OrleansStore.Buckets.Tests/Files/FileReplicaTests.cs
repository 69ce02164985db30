using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;
using static OrleansStore.Buckets.Tests.Files.FileRecords;

namespace OrleansStore.Buckets.Tests.Files;

/// <summary>What a leader accepts, refuses and delays for the records of files.</summary>
[Trait("Category", "Unit")]
public sealed class FileReplicaTests
{
    private static readonly StoreKey Block = ContentKeys.Block(Content(1), 0, 0);

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Restore);

    public FileReplicaTests()
    {
        _group.Elect(1);
        _group.Tick(1);
    }

    [Theory]
    [InlineData(1, WriteStatus.Applied)]
    [InlineData(0, WriteStatus.PreconditionFailed)]
    public void Before_HoldsUntilTheLastMillisecond(int millisecondsLeft, WriteStatus expected)
    {
        var guard = Guard.Before(Block, _group.Time.Wall + TimeSpan.FromMilliseconds(millisecondsLeft));

        Assert.Equal(expected, _group.Write(1, Transaction.Of(Operation.Put(Block, default), guard)).Status);
    }

    // The sweep learns a time after the deadline, and then lists the blocks. It would delete a copy that this list lacks.
    [Fact]
    public void Scan_WaitsForAMissingBlock_ThatAPartNamedBeforeItsDeadline()
    {
        var deadline = _group.Time.Wall + TimeSpan.FromMilliseconds(10);
        var id = Prepare(Transaction.Of(Operation.Put(Block, default), Guard.Before(Block, deadline)));
        _group.Tick(2);
        _group.Write(1, new Transaction([Guard.Before(BucketSurvey.Key, WallTime.Max)], []));
        Assert.True(_group[1].Replica.State.AppliedTime > deadline);

        Assert.Equal(Block, ScanAcrossCommit(id, ContentKeys.Of(ContentKind.Block, Content(1))).Key);
    }

    // The caller of a committed deletion may ask for the trash entry before this bucket has learned the outcome.
    [Fact]
    public void Scan_WaitsForTheTrashEntry_ThatAPartWillCause()
    {
        var written = _group.Write(1, Transaction.Of(PutName("a", 1))).Revision;
        var id = Prepare(Transaction.Of(Operation.Delete(Name("a"))));

        Assert.Equal(TrashKey("a", written, 1), ScanAcrossCommit(id, new StoreKey(NamespaceId.Contents, "t"u8.ToArray())).Key);
    }

    [Theory]
    [InlineData(WriteStatus.MemoryFull, false)]
    [InlineData(WriteStatus.DiskFull, false)]
    [InlineData(WriteStatus.QuotaExceeded, false)]
    [InlineData(WriteStatus.QuotaExceeded, true)]
    public void Shortage_RefusesNewData_ButNoDeletionOrRepair(WriteStatus refusal, bool isFileQuota)
    {
        var written = _group.Write(1, new Transaction([], [PutName("a", 1), Operation.Put(Block, "1"u8.ToArray())])).Revision;
        _group[1].Replica.RefusesWritesWith = refusal == WriteStatus.QuotaExceeded ? null : refusal;

        Assert.Equal(refusal, Write(PutName("b", 2)));
        Assert.Equal(isFileQuota ? WriteStatus.Applied : refusal, Write(Operation.Put(ContentKeys.Block(Content(2), 0, 0), default)));
        Assert.Equal(WriteStatus.Applied, Write(Operation.Put(Block, "more copies"u8.ToArray())));
        Assert.Equal(WriteStatus.Applied, Write(Operation.Put(ContentKeys.Of(ContentKind.Pin, Content(1)), default)));
        Assert.Equal(WriteStatus.Applied, Write(Operation.Delete(Name("a"))));
        Assert.True(_group[1].Replica.State.Records.TryGet(TrashKey("a", written, 1), out _));

        WriteStatus Write(Operation step) => _group.Ask(1, new WriteRequest(default, Transaction.Of(step), _group.Later)
        {
            IsOverQuota = refusal == WriteStatus.QuotaExceeded && !isFileQuota,
            IsOverFileQuota = isFileQuota,
        }).Write!.Status;
    }

    [Fact]
    public void Bucket_StaysAwake_OnlyWhileItHasBlocks()
    {
        _group.Write(1, new Transaction([], [PutInline("a", 1), Operation.Put(Block, default)]));
        _group.Tick(1500);
        Assert.Equal(HibernationPhase.Awake, _group[1].Replica.Status.Hibernation);

        _group.Write(1, Transaction.Of(Operation.Delete(Block)));
        _group.Tick(1500);
        Assert.Equal((HibernationPhase.Asleep, null), (_group[1].Replica.Status.Hibernation, _group[1].Replica.WakeAt));
    }

    [Fact]
    public void Page_ReadsOneRecordOfEachGroup()
    {
        _group.Write(1, new Transaction([], [.. Enumerable.Range(0, 100).Select(static i => PutInline($"d/{i % 2}/{i}", 0))]));
        var read = 0;
        var request = new ScanRequest(NamespaceId.Files, "d/"u8.ToArray()) { Delimiter = "/"u8.ToArray() };

        Assert.Equal((2, 2), (_group[1].Replica.State.Records.Range(request, _ => ++read < 0).Count(), read));
    }

    private PartId Prepare(Transaction transaction)
    {
        var id = new PartId(_group.Time.Wall, 1);
        var part = new TransactionPart(id, [new Participant(new BucketId(5), id.Made)], TimeSpan.FromSeconds(1), Make.WithKey("r"), transaction);
        Assert.Equal(VoteStatus.Yes, _group.Ask(1, new PartRequest(new PrepareCommand(WallTime.Zero, part), Waits: false, _group.Later)).Vote!.Status);
        return id;
    }

    private StoreRecord ScanAcrossCommit(PartId id, StoreKey prefix)
    {
        var scan = _group.Submit(1, new PageRequest(new ScanRequest(prefix.Namespace, prefix.Bytes), _group.Later));
        _group.Tick(1);
        Assert.False(_group[1].HasReply(scan));
        _group.Ask(1, new PartRequest(new ResolveCommand(WallTime.Zero, id, PartVerdict.Commit), Waits: false, _group.Later));
        return Assert.Single(_group[1].TakeReply(scan).Page!.Records);
    }
}
