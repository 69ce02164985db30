using OrleansStore.Diagnostics;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>Streams the entries of a flush or a merge through a builder into a durable table.</summary>
internal sealed class TableWriter(Table target, TableBuilder builder, ITableOutput output, CancellationToken cancellationToken)
{
    public async ValueTask<TableRoot> FlushAsync(TableFlush flush)
    {
        foreach (var change in flush.Changes)
        {
            Add(change.Key.Span, change.Value.Span, change.Weight);
            if (builder.IsFull)
            {
                await DrainAsync();
            }
        }

        return await CommitAsync(builder.Finish(flush.LiveBytes, flush.Floors));
    }

    public async ValueTask<TableRoot> MergeAsync(Table[] inputs)
    {
        var newest = inputs[^1].Root;
        foreach (var parts in inputs.SelectMany(static table => table.Root.Sections).GroupBy(static part => part.Id).OrderBy(static parts => parts.Key))
        {
            var start = newest.Floors.FirstOrDefault(floor => floor[0] == parts.Key) ?? [parts.Key];
            using var cursor = new MergingCursor(inputs, start, isBackground: true);
            var weight = 0L;
            while (Fill(cursor, ref weight))
            {
                await DrainAsync();
            }

            // The inputs are about to be deleted, so this is the last chance to notice a lost entry.
            var expected = parts.Sum(static part => part.Weight);
            Invariant.Check(weight == expected, $"a merge changed the weight of section {parts.Key} from {expected} to {weight}");
        }

        return await CommitAsync(builder.Finish(newest.LiveBytes, newest.Floors));
    }

    /// <summary>Copies entries until the builder is full. Returns false at the end of the cursor.</summary>
    private bool Fill(MergingCursor cursor, ref long weight)
    {
        while (!builder.IsFull && cursor.MoveNext())
        {
            Add(cursor.Key, cursor.Value, cursor.Weight);
            weight += cursor.Weight;
        }

        return builder.IsFull;
    }

    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int weight)
    {
        builder.Add(key, value, weight);
        if (weight >= 0)
        {
            target.Cache(key, value, wasRead: false);
        }
    }

    private async ValueTask<TableRoot> CommitAsync(TableRoot root)
    {
        await DrainAsync();
        await output.CommitAsync();
        return root;
    }

    private async ValueTask DrainAsync()
    {
        cancellationToken.ThrowIfCancellationRequested();
        await output.AppendAsync(builder.Output);
        builder.ClearOutput();
    }
}
