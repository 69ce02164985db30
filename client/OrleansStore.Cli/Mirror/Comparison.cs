using System.Runtime.CompilerServices;
using OrleansStore.Cli.Mirror.Sources;
using OrleansStore.Client;

namespace OrleansStore.Cli.Mirror;

/// <summary>One key in the source and in the target. At least one of the two has it.</summary>
internal readonly record struct Comparison(SourceRecord? Source, StoreItem? Target)
{
    public byte[] Key => Source?.Key ?? Target!.Key.Bytes.ToArray();

    /// <summary>Names the first difference, or is null if there is none. Scripts rely on the words.</summary>
    public string? Difference => Target is null ? "missing"
        : Source is null ? "extra"
        : !Target.Value.Span.SequenceEqual(Source.Value) ? "value"
        : Target.WideFlags != Source.Flags ? "flags"
        : (Target.Lease is null) != (Source.Lifetime is null) ? "lease"
        : null;

    /// <summary>Pairs the records of two listings that are both in the order of their keys.</summary>
    public static async IAsyncEnumerable<Comparison> MergeAsync(
        IAsyncEnumerable<SourceRecord> source, IAsyncEnumerable<StoreItem> target, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var items = target.GetAsyncEnumerator(cancellationToken);
        var hasItem = await items.MoveNextAsync();
        await foreach (var record in source.WithCancellation(cancellationToken))
        {
            for (; hasItem && items.Current.Key.Bytes.Span.SequenceCompareTo(record.Key) < 0; hasItem = await items.MoveNextAsync())
            {
                yield return new(null, items.Current);
            }

            var isInBoth = hasItem && items.Current.Key.Bytes.Span.SequenceEqual(record.Key);
            yield return new(record, isInBoth ? items.Current : null);
            hasItem = isInBoth ? await items.MoveNextAsync() : hasItem;
        }

        for (; hasItem; hasItem = await items.MoveNextAsync())
        {
            yield return new(null, items.Current);
        }
    }
}
