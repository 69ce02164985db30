using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>One kind of data under one mechanism, with an item from before the mechanism acts and one from after.</summary>
/// <param name="Kind">The row.</param>
/// <param name="Exemption">Why the mechanism leaves this kind alone, or null if it applies.</param>
internal sealed record Cell(DataKind Kind, string? Exemption)
{
    public bool Applies => Exemption is null;

    public Item Old { get; } = new(Kind, "old");

    public Item New { get; } = new(Kind, "new");
}

/// <summary>The cells of one mechanism, which share a store. A cell that fails leaves the run, so that one run reports all wrong cells.</summary>
/// <param name="cells">The cells.</param>
/// <param name="usesTables">Whether the stores flush everything to tables between the steps.</param>
internal sealed class Column(IReadOnlyList<Cell> cells, bool usesTables)
{
    private readonly ConcurrentDictionary<string, string> _failures = new();
    private readonly List<MatrixStore> _stores = [];

    public MatrixStore CreateStore(int datacenters = 1)
    {
        _stores.Add(new MatrixStore(datacenters, usesTables));
        return _stores[^1];
    }

    public async Task EachAsync(Func<Cell, Task> step, [CallerLineNumber] int line = 0)
    {
        await Task.WhenAll(cells.Where(cell => !_failures.ContainsKey(cell.Kind.Name)).Select(async cell =>
        {
            if (await Record.ExceptionAsync(() => step(cell)) is { } failure)
            {
                _failures[cell.Kind.Name] = $"{cell.Kind.Name}, in the step of line {line}: {failure.Message} {cell.Exemption}";
            }
        }));
        await Until.TrueAsync("everything is in tables", () => !usesTables || _stores.TrueForAll(static store => store.IsFlushed));
    }

    public async Task RunAsync(Func<Column, Task> mechanism)
    {
        // The servers must not run on the synchronization context of the test framework.
        var failure = await Record.ExceptionAsync(() => Task.Run(() => mechanism(this)));
        Assert.True(failure is null && _failures.IsEmpty, $"{string.Join('\n', _failures.Values.Order(StringComparer.Ordinal))}\n{failure}");
    }
}
