using System.Collections.Immutable;
using System.Text;

namespace OrleansStore.Embedded.Tests.Transactions;

/// <summary>Makes transactions that mix all steps on a few partitions. None compares revisions, which depend on the number of buckets.</summary>
internal sealed class RandomTransactions(SplitMix64 random)
{
    public static readonly LeaseId Lease = new(7);
    public static readonly LeaseId EndedLease = new(8);

    public Transaction Next()
    {
        ImmutableArray<Guard> guards = [.. Enumerable.Range(0, 1 + random.Next(2)).Select(_ => NextGuard())];
        return new Transaction(guards, NextBranch(), random.Next(4) > 0 ? NextBranch() : default);
    }

    private ImmutableArray<Operation> NextBranch() =>
        [.. Enumerable.Range(0, random.Next(6)).Select(_ => NextStep()).DistinctBy(static step => (step.Key, step.IsRead, step.Range))];

    private Guard NextGuard() => random.Next(6) switch
    {
        0 => Guard.NotExists(NextKey()),
        1 => Guard.Compare(NextKey(), NextOperator(), NextValue()),
        2 => Guard.CompareRange(NextRange(), CompareField.Count, NextOperator(), 1),
        3 => Guard.CompareRange(NextRange(), NextOperator(), NextValue()),
        4 => Guard.CompareLease(NextKey(), CompareOperator.NotEqual, Lease),
        _ => Guard.CompareRange(NextPrefix(), CompareField.Version, NextOperator(), 2),
    };

    private Operation NextStep() => random.Next(15) switch
    {
        0 => Operation.Get(NextKey()),
        1 => Operation.GetRange(NextPrefix(), 2),
        2 => Operation.GetRange(NextRange(), 2),
        3 => Operation.CountRange(NextRange()),
        4 => Operation.Delete(NextKey()),
        5 => Operation.DeleteRange(NextRange()),
        6 => Operation.DeleteRange(NextPrefix(), 1),
        7 or 8 or 9 => Operation.Increment(NextKey(), max: 3),
        10 => Operation.Put(NextKey(), NextValue(), owner: (random.Next(3) == 0 ? EndedLease : Lease).Owner),
        11 => Operation.Put(NextKey(), NextValue()).WithWideFlags(ulong.MaxValue),
        _ => Operation.Put(NextKey(), NextValue()),
    };

    private CompareOperator NextOperator() => (CompareOperator)(1 + random.Next(4));

    private byte[] NextValue() => Encoding.ASCII.GetBytes("123x", random.Next(4), 1);

    private StoreKey NextPrefix() => StoreKey.FromText($"{{{random.Next(4)}}}/");

    private StoreKey NextKey() => StoreKey.FromText($"{NextPrefix().GetText()}{random.Next(3)}");

    private KeyRange NextRange()
    {
        var prefix = NextPrefix().GetText();
        return random.Next(2) == 0 ? KeyRange.OfPrefix(prefix) : KeyRange.Between($"{prefix}{random.Next(3)}", $"{prefix}{random.Next(4)}");
    }
}
