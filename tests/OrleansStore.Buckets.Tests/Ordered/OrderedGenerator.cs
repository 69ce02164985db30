using System.Collections.Immutable;

namespace OrleansStore.Buckets.Tests.Ordered;

/// <summary>Makes random ordered transactions over so few keys, values and leases that steps often meet.</summary>
internal sealed class OrderedGenerator(TestRandom random)
{
    public static readonly ImmutableArray<LeaseId> Leases = [LocalLease.IdOf(1), LocalLease.IdOf(-2), new(new UInt128(9, 1))];

    private static readonly string[] Keys = ["a", "a\0", "a/1", "a/2", "b", "c"];
    private static readonly string[] Bounds = ["", "a", "a/", "a0", "b", "c", "d"];

    /// <summary>The revision of the bucket. Operands are chosen near it.</summary>
    public long Revision { get; set; }

    public OrderedTransaction Next() => new(random.Below(40) switch
    {
        0 => [OrderedStep.Compact(new Revision((ulong)NearRevision()))],
        1 when random.Chance(30) => [OrderedStep.LiftRevision(new Revision((ulong)(NearRevision() + random.Below(9))))],
        _ => Steps(depth: 0),
    });

    private ImmutableArray<OrderedStep> Steps(int depth) =>
        [.. Enumerable.Range(0, random.Below(5)).Select(_ => random.Chance(8) ? Step(depth).Requiring(Conditions().AsSpan()) : Step(depth))];

    private OrderedStep Step(int depth) => random.Below(24) switch
    {
        < 9 => Put(),
        < 12 => OrderedStep.Delete(Range(), random.Chance(50)),
        < 17 => OrderedStep.Read(Range(), Query()),
        < 21 when depth < 3 => OrderedStep.If(Conditions(), Steps(depth + 1), Steps(depth + 1)),
        21 when random.Chance(40) => OrderedStep.EndLease(random.Pick(Leases)),
        22 when random.Chance(40) => OrderedStep.EndLeasesOf(new KeyRange(NamespaceId.Fronts, Make.Value(random.Pick(Bounds)))),
        23 when random.Chance(40) => OrderedStep.Check(Conditions().AsSpan()),
        _ => Put(),
    };

    private OrderedStep Put()
    {
        var options = Enum.GetValues<PutOptions>().Where(option => random.Chance(option == PutOptions.MustExist ? 6 : 30)).Aggregate(
            PutOptions.None, static (all, option) => all | option);
        LeaseId? lease = !options.HasFlag(PutOptions.KeepLease) && random.Chance(30) ? random.Pick(Leases) : null;
        var flags = random.Pick<ulong>([0, 0, 0, 7, 0x2DDC_CBC0_58A5_0C18, 1UL << 63]);
        return OrderedStep.Put(Key(), Value(), options, lease, flags, random.Chance(10) ? "text/plain" : null);
    }

    private RangeQuery Query() => new()
    {
        Limit = random.Chance(40) ? random.Below(4) : 0,
        CountOnly = random.Chance(10),
        KeysOnly = random.Chance(20),
        OrderBy = random.Chance(50) ? RangeOrder.Key : random.Pick(Enum.GetValues<RangeOrder>()),
        Descending = random.Chance(30),
        MinCreateRevision = Filter(),
        MaxCreateRevision = Filter(),
        MinModifyRevision = Filter(),
        MaxModifyRevision = Filter(),
        AtRevision = random.Chance(20) ? new Revision((ulong)NearRevision()) : default,
    };

    private ImmutableArray<StepCondition> Conditions() =>
        [.. Enumerable.Range(0, random.Below(3)).Select(_ => random.Chance(20) ? Condition().Or(Condition()).Or(Condition()) : Condition())];

    private StepCondition Condition()
    {
        var (range, op) = (Range(), random.Pick(Enum.GetValues<CompareOperator>()));
        return random.Below(7) switch
        {
            0 => StepCondition.Version(range, op, random.Below(4) - 1),
            1 => StepCondition.CreateRevision(range, op, random.Chance(30) ? 0 : NearRevision()),
            2 => StepCondition.ModifyRevision(range, op, random.Chance(10) ? -1 : NearRevision()),
            3 => StepCondition.LeaseNumber(range, op, random.Below(5) - 2),
            4 => StepCondition.LeaseIs(range, random.Chance(50) ? null : random.Pick(Leases)),
            5 => StepCondition.Count(range, op, random.Below(5) - 1),
            _ => StepCondition.Value(range, op, Value()),
        };
    }

    private long Filter() => random.Chance(10) ? random.Chance(10) ? -1 : NearRevision() : 0;

    private long NearRevision() => Math.Max(0, Revision + 1 - random.Below(12));

    private NamespaceId Space() => random.Chance(20) ? NamespaceId.Fronts : NamespaceId.Default;

    private StoreKey Key() => new(Space(), Make.Value(random.Pick(Keys)));

    private byte[] Value() => Make.Value(random.Pick(["", "x", "y"]));

    private KeyRange Range() => random.Chance(50) ? KeyRange.Of(Key()) : new(Space(), Make.Value(random.Pick(Bounds)), Make.Value(random.Pick(Bounds)));
}
