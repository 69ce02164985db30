using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Files.FileRecords;
using static OrleansStore.Buckets.Tests.Make;

namespace OrleansStore.Buckets.Tests.Files;

/// <summary>A content has exactly one owner: an upload, a name or a trash entry.</summary>
[Trait("Category", "Unit")]
public sealed class TrashTests
{
    private static readonly LeaseId Lease = new(7);

    private readonly BucketState _state = CreateState();

    [Fact]
    public void Entry_DescribesTheFormerName_AndSharesTheRevisionOfItsEnd()
    {
        var written = _state.Write(1, Transaction.Of(PutName("a/b", 1))).Revision;
        var deleted = _state.Write(50, Transaction.Of(Operation.Delete(Name("a/b"))));

        Assert.True(_state.Records.TryGet(TrashKey("a/b", written, 1), out var record));
        var entry = TrashEntry.Decode(record.Value);
        Assert.Equal((At(50), written, "text/plain", Content(1), false), (entry.Ended, entry.Revision, entry.ContentType, entry.Content, entry.IsDropping));
        Assert.Equal(("a/b", written.Next, written.Next), (entry.ToFile().Path, deleted.Revision, record.ModifyRevision));
        Assert.Equal([OperationOutcome.Deleted], deleted.Operations.ToArray());
    }

    [Fact]
    public void InlineFile_AndARecordThatKeepsItsContent_LeaveNoEntry()
    {
        _state.Write(1, new Transaction([], [PutInline("small", 10), PutName("large", 1)]));
        _state.Write(2, new Transaction([], [Operation.Delete(Name("small")), PutName("large", 1)]));

        Assert.Equal((1, false), (_state.Records.Count, _state.NeedsKeeper));
    }

    [Fact]
    public void DefaultTimeToLive_EndsNames_ButNoContents()
    {
        _state.Apply(new BucketPolicy(new Epoch(2), TimeSpan.FromSeconds(1), default, 0).ToCommand(At(0)));
        var block = ContentKeys.Block(Content(1), 0, 0);
        var written = _state.Write(1, new Transaction([], [PutName("a", 1), Operation.Put(block, default)])).Revision;
        _state.Apply(new AdvanceTimeCommand(At(2000)));
        _state.Apply(new AdvanceTimeCommand(At(9000)));

        Assert.Equal([block, TrashKey("a", written, 1)], All(_state, NamespaceId.Contents).Select(static record => record.ToRecord().Key));
        Assert.Empty(All(_state, NamespaceId.Files));
        Assert.Null(_state.NextDueTime);
    }

    // The owners are counted after every command, and the state continues from its snapshot from time to time.
    [Fact]
    public void EveryContent_HasOneOwner_WhateverEndsIt() => Seeds.ForEach(30, seed =>
    {
        var (random, state, contents) = (new TestRandom(seed), CreateState(), 0UL);
        string[] paths = ["d/a", "d/b", "d/c", "e"];
        for (var now = 1L; now < 1500; now += 10)
        {
            var (path, other) = (random.Pick(paths), random.Pick(paths));
            var expiry = random.Chance(30) ? Expiry.After(TimeSpan.FromMilliseconds(1 + random.Below(100))) : default;
            state.Write(now, Transaction.Of(Operation.Grant(Lease, TimeSpan.FromMinutes(1))));
            var exists = state.Records.TryGet(Name(path), out var name);
            var upload = All(state, NamespaceId.Contents).LastOrDefault(static record => ContentKeys.KindOf(record.Key.Span) == ContentKind.Upload);
            Operation[] steps = random.Below(10) switch
            {
                0 => [PutName(path, ++contents, owner: Lease.Owner)],
                1 => [PutInline(path, 5)],
                2 => [Operation.Delete(Name(path))],
                3 => [Operation.DeleteRange(Name("d/"))],
                4 => [Operation.Delete(Lease.Key)],
                5 => [Operation.Put(ContentKeys.Of(ContentKind.Upload, Content(++contents)), ValueOf(Content(contents)), expiry: expiry)],
                6 when exists && path != other => [Operation.Delete(Name(path)).HandingOver(), Operation.Put(Name(other), name.Value, expiry: expiry)],
                7 when upload.IsValid => [Operation.Delete(upload.ToRecord().Key).HandingOver(), Operation.Put(Name(path), upload.Value)],
                8 when upload.IsValid => [Operation.Delete(upload.ToRecord().Key)],
                _ => [PutName(path, ++contents, expiry)],
            };
            Perform(state, now, new Transaction([], [.. steps]), asPart: random.Chance(40));
            state = random.Chance(10) ? Decode(Encode(state.TakeView())) : state;

            var owned = All(state, NamespaceId.Files).Concat(All(state, NamespaceId.Contents)).Select(OwnedBy).Where(static each => each != ContentId.None);
            Assert.Equal(Enumerable.Range(1, (int)contents).Select(static number => Content((ulong)number)), owned.OrderBy(static each => each.Value));
            var survey = BucketSurvey.Read(state.GetStatistics().ToRecord().Value.Span);
            var names = All(state, NamespaceId.Files);
            var bytes = names.Sum(static each => FileRecordLayout.SizeOf(each.Value.Span));
            Assert.Equal((0, names.Count, bytes), (survey.Records, survey.Files, survey.FileBytes));
        }
    });

    private static void Perform(BucketState state, long now, Transaction transaction, bool asPart)
    {
        if (!asPart || !TransactionPart.CanBePart(transaction))
        {
            state.Write(now, transaction);
            return;
        }

        var id = new PartId(At(now), (UInt128)now);
        var part = new TransactionPart(id, [new Participant(new BucketId(5), At(now))], TimeSpan.FromSeconds(1), WithKey($"r{now}"), transaction);
        Assert.Equal(VoteStatus.Yes, state.Apply(new PrepareCommand(At(now), part)).Vote!.Status);
        Assert.Equal(VoteStatus.Committed, state.Apply(new ResolveCommand(At(now + 5), id, PartVerdict.Commit)).Vote!.Status);
    }

    private static ContentId OwnedBy(PackedRecord record) =>
        record.Namespace == NamespaceId.Contents && ContentKeys.KindOf(record.Key.Span) == ContentKind.Trash
            ? TrashEntry.Decode(record.Value).Content
            : FileRecordLayout.ContentOf(record.Value.Span);

    private static List<PackedRecord> All(BucketState state, NamespaceId space) => [.. state.Records.Range(new KeyRange(space))];
}
