using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Ordered;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Generates a log with every form of transaction that release 0.3 stores, on keys that the forms share.</summary>
/// <remarks>The digests of <see cref="StoredLogTests"/> depend on every random choice here and in the two generators.</remarks>
internal sealed class StoredLog(TestRandom random, BucketState state)
{
    private readonly CommandGenerator _commands = new(random, isExtended: true);
    private readonly OrderedGenerator _ordered = new(random);
    private readonly List<BucketCommand> _sent = [];

    public BucketCommand Next()
    {
        var command = _commands.Next();
        var (stamp, id) = (command.Stamp, Make.WithKey($"own {_sent.Count}"));
        _ordered.Revision = (long)state.Revision.Value;
        _sent.Add(random.Below(100) switch
        {
            < 3 => new RaiseFeatureLevelCommand(stamp, (ushort)Math.Min(state.FeatureLevel + 1, 4)),
            < 4 => new SetPolicyCommand(stamp, new Epoch((ulong)_sent.Count + 1), TimeSpan.FromSeconds(random.Below(3)), default, 0),
            < 14 when _sent.Count > 0 => _sent[^(1 + random.Below(Math.Min(_sent.Count, 6)))],
            < 30 when state.OldestPrepared is { } open => new ResolveCommand(stamp, open.Part.Id, random.Chance(80) ? PartVerdict.Commit : PartVerdict.Abort),
            < 35 when state.FeatureLevel >= 3 => new TransactionCommand(stamp, id, new Transaction(_ordered.Next())),
            < 45 => new TransactionCommand(stamp, id, NextOnSystemRecords()),
            < 60 => new TransactionCommand(stamp, id, NextOnSharedKeys()),
            < 66 when state.FeatureLevel >= 2 => new PrepareCommand(
                stamp, new TransactionPart(new PartId(stamp, random.Next()), [new(new BucketId(9), stamp)], TimeSpan.Zero, id, NextOnSharedKeys())),
            _ => command,
        });
        return _sent[^1];
    }

    private Transaction NextOnSystemRecords()
    {
        var lease = random.Pick(OrderedGenerator.Leases);
        return random.Below(9) switch
        {
            < 3 => new Transaction([], [Operation.Grant(lease, TimeSpan.FromSeconds(5)), Operation.Delete(NextKey())]),
            < 5 => new Transaction([], [Operation.Delete(lease.Key), Operation.Delete(Make.Key("a")), Make.Put("b", "1")]),
            5 when FindLock() is { } held => Transaction.Of(Operation.Delete(held)),
            6 when random.Chance(10) => RevisionAdvance.Write,
            _ => Transaction.Of(Operation.Lock(new LockToken(Make.Key("job"), Revision.None, 1), TimeSpan.FromSeconds(5), waits: random.Chance(50))),
        };
    }

    private Transaction NextOnSharedKeys()
    {
        ImmutableArray<Guard> guards = random.Chance(20) && FindLock() is { } held ? [Guard.HoldsLock(held)]
            : random.Chance(20) ? [Guard.CompareRange(Make.Key("a"), (CompareOperator)(1 + random.Below(4)), Make.Value("x"))]
            : [];
        return new Transaction(guards, [.. Enumerable.Range(0, 1 + random.Below(4)).Select(_ => NextStep()).DistinctBy(step => (step.Key, step.IsRead))]);
    }

    private Operation NextStep() => random.Below(9) switch
    {
        0 => Operation.Get(NextKey()),
        1 => Operation.GetRange(Make.Key("a"), 1 + random.Below(3)),
        2 => Operation.Increment(NextKey(), max: 3),
        3 => Operation.Delete(NextKey()),
        4 or 5 => Operation.Put(NextKey(), Make.Value("2"), owner: random.Pick(OrderedGenerator.Leases).Owner),
        6 => NextOnFile(),
        _ => Operation.Put(NextKey(), Make.Value("1")),
    };

    private Operation NextOnFile()
    {
        var file = new StoreFileInfo { Path = "f", Size = 9, Content = new ContentId((UInt128)(1 + random.Below(3))), Modified = DateTimeOffset.UnixEpoch };
        var step = random.Chance(30) ? Operation.Delete(FileLimits.KeyOf("f")) : Operation.Put(FileLimits.KeyOf("f"), FileRecordLayout.Encode(file, []));
        return random.Chance(20) ? step.HandingOver() : step;
    }

    private StoreKey NextKey() => Make.Key(random.Pick(["a", "a/1", "a/2", "b"]));

    private StoreKey? FindLock() => state.Records.After(null).Where(static record => record.IsLockEntry).ToList() is [_, ..] entries
        ? new StoreKey(NamespaceId.System, random.Pick(entries).Key)
        : (StoreKey?)null;
}
