using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;

namespace OrleansStore.Buckets.Tests.Restores;

/// <summary>The steps that load a backup into one bucket.</summary>
[Trait("Category", "Unit")]
public sealed class RestoreStepTests
{
    private static readonly Epoch Epoch = new(5);
    private static readonly RestoreStep Begin = RestoreStep.Begin(Epoch, new Revision(900));
    private static readonly RestoreStep Finish = new(RestoreAction.Finish, Epoch);
    private static readonly RestoreStep Abort = new(RestoreAction.Abort, Epoch);

    private BucketState _state = BucketState.Create(BucketLimits.Default);
    private long _now = 1000;

    public RestoreStepTests() => _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Restore));

    [Fact]
    public void LoadedRecord_KeepsEverythingButItsModifyRevision()
    {
        var saved = RecordOf("a") with { ContentType = "text/x", Flags = 7, ExpiresAt = Make.At(60_000) };

        Run(Begin, Load(saved, RecordOf("expired") with { ExpiresAt = Make.At(500) }), Finish);

        Assert.True(_state.Records.TryGet(saved.Key, out var packed));
        var loaded = packed.ToRecord();
        Assert.True(loaded.ModifyRevision.Value > (ulong)Make.At(1000).UnixMilliseconds * 1000);
        Assert.Equal(
            (saved.CreateRevision, saved.Version, saved.ContentType, saved.Flags, saved.ExpiresAt, "a!"),
            (loaded.CreateRevision, loaded.Version, loaded.ContentType, loaded.Flags, loaded.ExpiresAt, _state.ValueOf("a")));
        Assert.Null(_state.ValueOf("expired"));
        Assert.Equal(HistoryStatus.Compacted, _state.ReadHistory(loaded.ModifyRevision, 10, []).Status);
        Assert.Equal(_state.Revision.Next, _state.Put(_now, "a", "2").Revision);
    }

    [Fact]
    public void Replace_ClearsTheBucketInSteps_AndADelayedCopyDeletesNothing()
    {
        var replace = RestoreStep.Begin(Epoch, new Revision(900), replaces: true);
        for (var i = 0; i < 5000; i++)
        {
            _state.Put(_now, $"old-{i}", "1");
        }

        Assert.Equal(RestoreOutcome.Busy, Send(replace));
        _state.Apply(new RaiseFeatureLevelCommand(Make.At(_now), FeatureLevels.Replacement));
        Assert.Equal(RestoreOutcome.Repeat, Send(replace));
        Assert.True(_state.LastRestore.IsClosed);
        Assert.Equal([RestoreOutcome.NotEmpty, RestoreOutcome.Aborted, RestoreOutcome.Aborted], [Send(Begin), Send(Load(RecordOf("a"))), Send(Finish)]);

        Run(replace, Load(RecordOf("a")), replace, Finish);

        Assert.Equal(RestoreOutcome.Complete, Send(replace));
        Assert.Equal((1, "a!"), (_state.GetStatistics().Records, _state.ValueOf("a")));
    }

    [Fact]
    public void Begin_AdvancesBeyondTheBackup_WhenTheClockOfTheLeaderIsBehind()
    {
        var highest = new Revision((ulong)Make.At(3_600_000).UnixMilliseconds * 1000);

        Run(RestoreStep.Begin(Epoch, highest));

        Assert.True(_state.Revision > highest);
    }

    [Fact]
    public void LargestRecord_IsLoaded_AfterAnAlmostFullBatch()
    {
        var filler = RecordOf("filler") with { Value = new byte[RecordBatch.FullBytes - 100] };
        var value = Enumerable.Range(0, StoreLimits.MaxValueBytes).Select(static i => (byte)(i % 251)).ToArray();
        var largest = RecordOf(new string('k', StoreLimits.MaxKeyBytes)) with { Value = value, ContentType = new string('t', 255) };

        Run(Begin, Load(filler, largest));

        Assert.True(_state.Records.TryGet(largest.Key, out var loaded));
        Assert.True(loaded.Value.Span.SequenceEqual(value));
    }

    [Fact]
    public void ClosedBucket_RefusesWritesOfUsers_ButNotOfTheStore()
    {
        Run(Begin);

        Assert.Equal(WriteStatus.Unavailable, _state.Put(_now, "a", "1", Make.WithKey("k")).Status);
        Assert.Equal(WriteStatus.Applied, _state.Write(_now, Transaction.Of(Operation.Grant(new LeaseId(7), TimeSpan.FromMinutes(1)))).Status);
        Run(Finish);
        Assert.Equal(WriteStatus.Applied, _state.Put(_now, "a", "1", Make.WithKey("k")).Status);
    }

    [Fact]
    public void DelayedSteps_ChangeNothing_AfterTheRestoreHasEnded()
    {
        Run(Begin, Load(RecordOf("a")), Finish);
        _state.Write(_now, Transaction.Of(Operation.Delete(Make.Key("a"))));
        _state.Put(_now, "b", "1");

        Assert.All([Begin, Load(RecordOf("a")), Abort, Finish], step => Assert.Equal(RestoreOutcome.Complete, Send(step)));
        Assert.Equal(RestoreOutcome.Aborted, Send(RestoreStep.Begin(new Epoch(4), Revision.None)));
        Assert.Equal((null, "1"), (_state.ValueOf("a"), _state.ValueOf("b")));
    }

    [Fact]
    public void BucketWithRecords_RefusesToBegin_AndKeepsThemInAnAbort()
    {
        _state.Put(1, "a", "1");

        Assert.Equal(RestoreOutcome.NotEmpty, Send(Begin));
        Assert.Equal(RestoreOutcome.Aborted, Send(Load(RecordOf("b"))));
        Run(Abort, Abort);

        Assert.Equal("1", _state.ValueOf("a"));
        Assert.Equal(RestoreOutcome.Aborted, Send(Begin));
    }

    [Fact]
    public void Abort_RemovesAllLoadedRecords_BeforeItOpensTheBucket()
    {
        Run(Begin, Load([.. Enumerable.Range(0, 5000).Select(static i => RecordOf($"key-{i}"))]));

        Assert.Equal(RestoreOutcome.Repeat, Send(Abort));
        Assert.Equal(WriteStatus.Unavailable, _state.Put(_now, "a", "1").Status);
        Assert.Equal(RestoreOutcome.Aborted, Send(Finish));
        Run(Abort);

        Assert.Equal(0, _state.GetStatistics().Records);
        Run(RestoreStep.Begin(Epoch.Next, Revision.None));
    }

    [Fact]
    public void RequestsFromBeforeTheRestore_CountAsForgotten()
    {
        Run(Begin, Finish);
        var (old, fresh) = (Make.InSession(1, 1), new RequestIdentity(RequestId.ForSession(Make.Session(2, _now), 1)));

        Assert.Equal(OutcomeStatus.Expired, _state.Settle(_now, RequestId.ForKey("sent-earlier"), Make.At(0)).Status);
        Assert.Equal(OutcomeStatus.Expired, _state.Settle(_now, old.Id).Status);
        Assert.Equal(WriteStatus.RequestExpired, _state.Put(_now, "a", "1", old).Status);
        Assert.Equal(WriteStatus.Applied, _state.Put(_now, "a", "1", fresh).Status);
        Assert.Equal(OutcomeStatus.NeverApplied, _state.Settle(120_000, RequestId.ForKey("sent-later"), Make.At(119_000)).Status);
    }

    [Fact]
    public void RecordsThatNoBackupHolds_AreRefused()
    {
        Run(Begin);
        var record = RecordOf("a");
        StoreRecord[] invalid =
        [
            record with { Key = Make.Key("a", NamespaceId.System.Value) },
            record with { Key = new StoreKey(NamespaceId.Contents, record.Key.Bytes) },
            record with { Owner = new LeaseId(7).Owner },
            record with { ModifyRevision = new Revision(ulong.MaxValue) },
            record with { Version = ulong.MaxValue },
            record with { Version = 0 },
        ];

        Assert.All(invalid, each => Assert.Equal(RestoreOutcome.Invalid, Send(Load(RecordOf("valid"), each))));
        Assert.Null(_state.ValueOf("valid"));
    }

    [Fact]
    public void MalformedSteps_LeaveAStateThatSnapshotsAccept()
    {
        Run(Begin);
        var random = new SplitMix64(1);
        for (var i = 0; i < 300; i++)
        {
            var bytes = Load(RecordOf($"a{i}"), RecordOf($"b{i}") with { ExpiresAt = Make.At(_now + 5) }).Argument.ToArray();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            var action = i % 10 == 0 ? (RestoreAction)(6 + random.Next(3)) : RestoreAction.Load;
            var outcome = Send(new RestoreStep(action, Epoch, bytes.AsMemory(0, bytes.Length - (i % 3))));
            Assert.True(outcome is RestoreOutcome.Done or RestoreOutcome.Invalid, $"{outcome}");
        }
    }

    [Fact]
    public void Follower_RefusesEventualReads_UntilItHasAppliedTheEndOfTheRestore()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Restore);
        group.Elect(1);
        Assert.Equal(WriteStatus.Applied, group.Write(1, Begin.ToTransaction()).Status);
        Assert.Equal(WriteStatus.Applied, group.Write(1, Load(RecordOf("a")).ToTransaction()).Status);
        Assert.Equal(ReadStatus.Unavailable, Read(1, ReadConsistency.Linearizable));
        group.Tick(10);

        group[3].IsCut = true;
        Assert.Equal(WriteStatus.Applied, group.Write(1, Finish.ToTransaction()).Status);

        Assert.Equal((ReadStatus.Found, ReadStatus.Unavailable), (Read(1, ReadConsistency.Linearizable), Read(3, ReadConsistency.Eventual)));

        ReadStatus Read(int id, ReadConsistency consistency) => group.Ask(id, new ReadRequest(Make.Key("a"), consistency, group.Later)).Read!.Status;
    }

    private static StoreRecord RecordOf(string key) => new()
    {
        Key = Make.Key(key),
        Value = Make.Value($"{key}!"),
        ValueBytes = key.Length + 1,
        CreateRevision = new Revision(40),
        ModifyRevision = new Revision(800),
        Version = 12,
    };

    private static RestoreStep Load(params StoreRecord[] records)
    {
        var batch = new RecordBatch();
        Array.ForEach(records, batch.Add);
        return new RestoreStep(RestoreAction.Load, Epoch, batch.Bytes);
    }

    private void Run(params RestoreStep[] steps) => Assert.All(steps, step => Assert.Equal(RestoreOutcome.Done, Send(step)));

    // The state passes through a snapshot after every step, so each test also shows that a restore survives a restart.
    private RestoreOutcome Send(RestoreStep step)
    {
        var outcome = RestoreStep.OutcomeOf(_state.Write(++_now, step.ToTransaction()));
        _state = Make.Decode(Make.Encode(_state.TakeView()));
        return outcome!.Value;
    }
}
