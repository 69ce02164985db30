using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Leases;

/// <summary>How local leases change the state and the revision of a bucket. Times are in milliseconds.</summary>
[Trait("Category", "Unit")]
public sealed class LocalLeaseTests
{
    private static readonly LocalLease Minute = new(TimeSpan.FromMinutes(1));
    private static readonly LeaseId One = LocalLease.IdOf(1);
    private static readonly LeaseId Two = LocalLease.IdOf(-2);

    private readonly BucketState _state = Create(FeatureLevels.Restore);

    public LocalLeaseTests() => _state.Put(0, "first", "1");

    [Fact]
    public void Bookkeeping_TakesNoRevision_AndSurvivesASnapshot()
    {
        for (var i = 0; i < 5; i++)
        {
            Grant(One, Minute, endsAt: 100);
            Grant(One, Minute);
        }

        Grant(Two, Minute, endsAt: 100);
        Assert.Equal(2, Reload().LeaseCount);
        _state.Apply(new AdvanceTimeCommand(Make.At(100)));
        Revoke(One, at: 100);

        Assert.Equal((0, new Revision(1), 1), (_state.LeaseCount, _state.Revision, _state.HistoryCount));
    }

    [Fact]
    public void Grant_TakesTheFirstRevision_InANewBucket()
    {
        var state = Create(FeatureLevels.Restore);

        Assert.Equal(new Revision(1), state.Write(0, Transaction.Of(Minute.Grant(One, 1))).Revision);
        Assert.Equal(new Revision(1), state.Write(0, Transaction.Of(Minute.Grant(Two, 1))).Revision);
        Assert.Equal(2, Make.Decode(Make.Encode(state.TakeView())).LeaseCount);
    }

    [Fact]
    public void EachExpiredLease_HasARevisionOfItsOwn()
    {
        _state.Write(0, Transaction.Of(Make.Put("short", "1", Expiry.At(Make.At(50)))));
        Grant(One, Minute, endsAt: 100);
        Grant(Two, Minute, endsAt: 101);
        Attach(One, "a", "b");
        var before = Attach(Two, "c").Revision;

        _state.Put(200, "a", "again");

        Assert.Equal(["1 Expired short", "2 Expired a", "2 Expired b", "3 Expired c", "4 Put a"], HistoryAfter(before));
    }

    [Fact]
    public void OrdinaryLease_KeepsItsRevisions()
    {
        _state.Write(0, Transaction.Of(Operation.Put(One.Key, LeaseState.Encode(TimeSpan.FromSeconds(5)), expiry: Expiry.At(Make.At(100)))));
        Assert.Equal(new Revision(3), Attach(One, "a").Revision);

        Assert.Equal(new Revision(4), _state.Put(200, "a", "again").Revision);
    }

    [Theory]
    [InlineData(FeatureLevels.Coordination, 3)]
    [InlineData(FeatureLevels.Restore, 1)]
    public void RatesOfCallers_TakeNoRevision_FromLevel3(ushort level, ulong expected)
    {
        var state = Create(level);
        state.Put(0, "first", "1");

        state.Write(0, Transaction.Of(Operation.Put(new(NamespaceId.System, SilentRecords.CallersPrefix), default, expiry: Expiry.At(Make.At(10)))));
        state.Apply(new AdvanceTimeCommand(Make.At(10)));

        Assert.Equal((expected, 1), (state.Revision.Value, state.Records.Count));
    }

    [Fact]
    public void Release_KeepsTheUsersRecords_AndDeletesTheOthers()
    {
        var description = Operation.Put(Make.Key("session", space: 9), default, owner: One.Owner);
        _state.Write(0, new Transaction([], [(Minute with { End = LeaseEnd.Release }).Grant(One, 1), description]));
        var put = _state.Write(0, Transaction.Of(Operation.Put(Make.Key("a"), Make.Value("held"), "text/plain", Expiry.At(Make.At(900)), One.Owner, 7)));

        Revoke(One);

        Assert.Equal(["1 Expired session", "1 Put a"], HistoryAfter(put.Revision).Order(StringComparer.Ordinal));
        Assert.True(Reload().Records.TryGet(Make.Key("a"), out var record));
        Assert.Equal(
            (null, 7u, 2ul, put.Revision, "held", "text/plain", Make.At(900)),
            (record.Owner, record.Flags, record.Version, record.CreateRevision, _state.ValueOf("a"), record.ToRecord().ContentType, record.ExpiresAt));
    }

    [Fact]
    public void RecordThatIsReleasedAndPutAtOneRevision_SurvivesASnapshot()
    {
        for (var round = 0; round < 3; round++)
        {
            Grant(One, Minute with { End = LeaseEnd.Release });
            Attach(One, "a");
            _state.Write(0, new Transaction([], [Operation.Delete(One.Key), Make.Put("a", "2")]));
        }

        Assert.True(Reload().Records.TryGet(Make.Key("a"), out var record));
        Assert.Equal((9ul, 7ul), (record.Version, record.ModifyRevision.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LockDelay_FollowsTheEnd_AndTakesNoRevision(bool releases)
    {
        var longest = new string('k', StoreLimits.MaxKeyBytes);
        Grant(One, new LocalLease(LocalLease.Endless, releases ? LeaseEnd.Release : LeaseEnd.Delete, TimeSpan.FromSeconds(2)));
        Attach(One, "a", longest, "detached");
        _state.Put(0, "detached", "1");

        var ended = Revoke(One, at: 1_000).Revision;
        _state.Apply(new AdvanceTimeCommand(Make.At(2_999)));
        Assert.Equal((true, true, false), (IsDelayed("a"), IsDelayed(longest), IsDelayed("detached")));

        _state.Apply(new AdvanceTimeCommand(Make.At(3_000)));
        Assert.Equal((false, false, ended), (IsDelayed("a"), IsDelayed(longest), _state.Revision));

        bool IsDelayed(string key) => Reload().Records.TryGet(LockDelay.KeyOf(Make.Key(key)), out _);
    }

    [Theory]
    [InlineData(FeatureLevels.Tables, 10_240)]
    [InlineData(FeatureLevels.Growth, 10_001)]
    public void LockDelay_OfVeryManyKeys_TakesOneRecordForTheRest(ushort level, int records)
    {
        var keys = Enumerable.Range(0, 10_240).Select(static number => $"k{number}").ToArray();
        _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), level));
        var before = _state.Records.Count;
        Grant(One, new LocalLease(LocalLease.Endless, LeaseEnd.Delete, TimeSpan.FromSeconds(9)));
        Grant(Two, new LocalLease(LocalLease.Endless, LeaseEnd.Delete, TimeSpan.FromSeconds(2)));
        keys[1..].Chunk(100).ToList().ForEach(some => Attach(One, some));
        Attach(Two, keys[0]);

        Revoke(One);
        Revoke(Two);
        Assert.Equal(records, _state.Records.Count - before);
        Assert.Equal((true, true, level == FeatureLevels.Growth), (IsDelayed(keys[0], 1_999), IsDelayed(keys[1], 1_999), IsDelayed("other", 1_999)));
        Assert.True(IsDelayed("k9999", 8_999));
        Enumerable.Range(0, 100).ToList().ForEach(_ => _state.Apply(new AdvanceTimeCommand(Make.At(9_000))));
        Assert.False(IsDelayed("k9999", 9_000));

        bool IsDelayed(string key, long at) => _state.Write(at, new Transaction(new OrderedTransaction(
            [OrderedStep.Read(Make.Key(key)).Requiring(LockDelay.ConditionsFor(Make.Key(key)))]))).Status != WriteStatus.Applied;
    }

    [Fact]
    public void LocalLeases_ExceedTheCountsOfOrdinaryOnes()
    {
        foreach (var numbers in Enumerable.Range(1, StoreLimits.MaxLeases + 200).Chunk(100))
        {
            Assert.Equal(WriteStatus.Applied, _state.Write(0, new Transaction([], [.. numbers.Select(id => Minute.Grant(LocalLease.IdOf(id), 1))])).Status);
        }

        foreach (var keys in Enumerable.Range(0, 1_500).Select(static number => $"k{number}").Chunk(100))
        {
            Assert.Equal(WriteStatus.Applied, Attach(One, keys).Status);
        }

        var before = _state.Revision;
        Assert.Equal(before.Next, Revoke(One).Revision);
        Assert.Equal(1, _state.GetStatistics().Records);
    }

    [Fact]
    public void Value_HasTheGoldenBytes_AndRejectsAllOthersWithoutThrowing()
    {
        var terms = new LocalLease(TimeSpan.FromSeconds(20), LeaseEnd.Release, TimeSpan.FromSeconds(15));
        var value = terms.Grant(One, 0x0102).Value.ToArray();
        Assert.Equal("204E000000000000" + "0201000000000000" + "02" + "983A0000", Convert.ToHexString(value));
        Assert.Equal(terms, LocalLease.Read(value));

        for (var bit = 0; bit < 8 * value.Length; bit++)
        {
            byte[] changed = [.. value];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            if (LocalLease.Read(changed) is { } read)
            {
                Assert.Equal(changed, read.Grant(One, BitConverter.ToUInt64(changed, 8)).Value.ToArray());
            }
            else
            {
                Assert.Throws<ArgumentException>(() => Transaction.Of(Operation.Put(One.Key, changed)));
            }
        }
    }

    [Theory]
    [InlineData(0.999, 0)]
    [InlineData(9_000_000_001, 0)]
    [InlineData(10, -1)]
    [InlineData(10, 3_601)]
    public void Grant_RefusesTermsOutOfRange(double seconds, int delaySeconds) => Assert.Throws<ArgumentOutOfRangeException>(
        () => new LocalLease(TimeSpan.FromSeconds(seconds), LockDelay: TimeSpan.FromSeconds(delaySeconds)).Grant(One, 1));

    private static BucketState Create(ushort level)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), level));
        return state;
    }

    private void Grant(LeaseId lease, LocalLease terms, long? endsAt = null)
    {
        var put = Operation.Put(lease.Key, terms.Grant(lease, 1).Value, expiry: endsAt is { } end ? Expiry.At(Make.At(end)) : default);
        Assert.Equal(WriteStatus.Applied, _state.Write(0, Transaction.Of(put)).Status);
    }

    private WriteResult Attach(LeaseId lease, params string[] keys) =>
        _state.Write(0, new Transaction([], [.. keys.Select(key => Operation.Put(Make.Key(key), Make.Value("1"), owner: lease.Owner))]));

    private WriteResult Revoke(LeaseId lease, long at = 0) => _state.Write(at, Transaction.Of(Operation.Delete(lease.Key)));

    private BucketState Reload() => Make.Decode(Make.Encode(_state.TakeView()));

    private string[] HistoryAfter(Revision revision)
    {
        List<ChangeEvent> events = [];
        Reload().ReadHistory(revision.Next, 100, events);
        return [.. events.Select(each => $"{each.Revision.Value - revision.Value} {each.Kind} {System.Text.Encoding.ASCII.GetString(each.Record.Key.Span)}")];
    }
}
