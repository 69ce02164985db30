using System.Collections.Immutable;
using System.Globalization;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <content>Extended transactions.</content>
internal sealed partial class CommandGenerator
{
    private Transaction NextExtended()
    {
        var guards = Enumerable.Range(0, 1 + random.Below(2)).Select(_ => random.Chance(50) ? NextCompare() : NextGuard()).ToImmutableArray();
        if (random.Chance(10))
        {
            return new Transaction(
                guards, [Operation.DeleteRange(Make.Key(random.Chance(50) ? "k" : "k1"), 1 + random.Below(4))], otherwise: random.Chance(50) ? [] : default);
        }

        return random.Chance(70) ? new Transaction(guards, NextSteps(), otherwise: NextSteps())
            : new Transaction(random.Chance(50) ? guards : [], [.. NextSteps(), Operation.Get(NextKey())]);
    }

    // A key may be read as often as one likes, and written once.
    private ImmutableArray<Operation> NextSteps() =>
        [.. Enumerable.Range(0, random.Below(5)).Select(_ => NextStep()).DistinctBy(step => (step.Key, step.IsRead))];

    private Operation NextStep() => random.Below(6) switch
    {
        0 => Operation.Get(NextKey()),
        1 => Operation.GetRange(NextPrefix(), 1 + random.Below(4)),
        2 => Operation.CountRange(NextPrefix()),
        3 => NextIncrement(),
        4 => Operation.Put(NextKey(), Make.Value(random.Below(20).ToString(CultureInfo.InvariantCulture))),
        _ => NextOperation(),
    };

    private Operation NextIncrement()
    {
        var increment = Operation.Increment(NextKey(), random.Below(7) - 3, min: random.Chance(50) ? 0 : long.MinValue);
        return increment.By > 1 ? increment.WithInitialExpiry(Expiry.After(TimeSpan.FromMilliseconds(increment.By * 300))) : increment;
    }

    private StoreKey NextPrefix() => Make.Key(random.Chance(50) ? "k" : "k1", (uint)random.Below(2));

    private Guard NextCompare()
    {
        var op = (CompareOperator)(1 + random.Below(4));
        var isSame = random.Chance(50) ? CompareOperator.Equal : CompareOperator.NotEqual;
        return random.Below(7) switch
        {
            5 => Guard.CompareLease(NextKey(), isSame, random.Chance(70) ? NextLease() : null),
            6 => Guard.CompareRangeLease(NextPrefix(), isSame, random.Chance(70) ? NextLease() : null),
            0 => Guard.Compare(NextKey(), op, Make.Value(random.Below(20).ToString(CultureInfo.InvariantCulture))),
            1 => Guard.CompareRange(NextPrefix(), CompareField.Count, op, (ulong)random.Below(8)),
            2 => Guard.CompareRange(NextPrefix(), (CompareField)(1 + random.Below(3)), op, (ulong)random.Below(60)),
            _ => Guard.Compare(NextKey(), (CompareField)(1 + random.Below(3)), op, (ulong)random.Below(60)),
        };
    }

    private LeaseId NextLease() => new((UInt128)(1 + random.Below(3)));

    private Transaction NextOfLease()
    {
        var lease = NextLease();
        return Transaction.Of(random.Below(4) switch
        {
            0 => Operation.Delete(lease.Key),
            1 => Operation.Put(lease.Key, LeaseState.Encode(TimeSpan.FromSeconds(5)), expiry: Expiry.After(TimeSpan.FromMilliseconds(1 + random.Below(3000)))),
            _ => Operation.Grant(lease, TimeSpan.FromSeconds(5)),
        });
    }
}
