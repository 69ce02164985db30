using OrleansStore.Diagnostics;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Tables.Values;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>Streams the entries of a flush or a merge through a builder into a durable table.</summary>
/// <param name="target">The new table.</param>
/// <param name="builder">Its builder.</param>
/// <param name="output">Its place on the medium.</param>
/// <param name="memoryBytes">The memory for finding the separated values that several entries share.</param>
/// <param name="cancellationToken">Ends the work.</param>
internal sealed class TableWriter(Table target, TableBuilder builder, ITableOutput output, long memoryBytes, CancellationToken cancellationToken) : IDisposable
{
    private readonly SeparatingBuilder _entries = new(target.Name.Number, builder);

    public async ValueTask<TableRoot> FlushAsync(TableFlush flush, int minSeparatedBytes)
    {
        using var separator = new ValueSeparator(_entries, ((TableSet?)flush.Basis)?.Chain ?? [], memoryBytes);
        foreach (var change in flush.Changes)
        {
            var parts = change.Value.Length < minSeparatedBytes ? [] : flush.FindParts?.Invoke(change, minSeparatedBytes) ?? [];
            var isSeparated = parts.Length > 0 || change.Omitted is not null;
            Add(change.Key.Span, isSeparated ? separator.Separate(change, parts) : change.Value.Span, change.Weight, isSeparated);
            if (builder.IsFull)
            {
                await DrainAsync();
            }
        }

        return await CommitAsync(builder.Finish(flush.LiveBytes, flush.Floors, _entries.Finish()));
    }

    public async ValueTask<TableRoot> MergeAsync(Table[] inputs, IReadOnlySet<ulong> emptied)
    {
        using var mover = new ValueMover(_entries, emptied, memoryBytes);
        var newest = inputs[^1].Root;
        foreach (var parts in inputs.SelectMany(static table => table.Root.Sections).GroupBy(static part => part.Id).OrderBy(static parts => parts.Key))
        {
            var start = newest.Floors.FirstOrDefault(floor => floor[0] == parts.Key) ?? [parts.Key];
            using var cursor = new MergingCursor(inputs, start, isBackground: true);
            var weight = 0L;
            while (Fill(cursor, mover, ref weight))
            {
                await DrainAsync();
            }

            // The inputs are about to be deleted, so this is the last chance to notice a lost entry.
            var expected = parts.Sum(static part => part.Weight);
            Invariant.Check(weight == expected, $"a merge changed the weight of section {parts.Key} from {expected} to {weight}");
        }

        return await CommitAsync(builder.Finish(newest.LiveBytes, newest.Floors, _entries.Finish()));
    }

    public void Dispose() => _entries.Dispose();

    /// <summary>Copies entries until the builder is full. Returns false at the end of the cursor.</summary>
    private bool Fill(MergingCursor cursor, ValueMover mover, ref long weight)
    {
        while (!builder.IsFull && cursor.MoveNext())
        {
            var entry = cursor.Newest;
            Add(entry.Key, entry.IsSeparated ? mover.Move(entry.Table, entry.Value) : entry.Value, cursor.Weight, entry.IsSeparated);
            weight += cursor.Weight;
        }

        return builder.IsFull;
    }

    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int weight, bool isSeparated)
    {
        _entries.Add(key, value, weight, isSeparated);
        if (weight >= 0 && !isSeparated)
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
