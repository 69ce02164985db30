namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>A row of the matrix: how a client writes, reads and deletes one kind of stored data.</summary>
/// <param name="Name">Its name in the table.</param>
/// <param name="Covers">The parts of the product that it exercises, as <see cref="ProductFeatures"/> names them.</param>
internal sealed record DataKind(string Name, params string[] Covers)
{
    public required Func<Caller, Item, Task> Write { get; init; }

    /// <summary>Returns everything that a client sees, without revisions. A missing item gives null, 404 or 410.</summary>
    public required Func<Caller, Item, Task<string?>> Read { get; init; }

    /// <summary>Null if clients cannot delete it.</summary>
    public required Func<Caller, Item, Task>? Delete { get; init; }

    /// <summary>The last use of an item, if only that shows its content. It takes the place of the deletion at the end of a test.</summary>
    public Func<Caller, Item, Task>? Finish { get; init; }

    public string Keyspace { get; init; } = MatrixStore.App;

    public int ContentBytes { get; init; } = 100;

    /// <summary>Returns a text that a disk has if it holds the item unencrypted; null if the client chooses no text.</summary>
    public Func<Item, string>? Trace { get; init; } = static item => item.Content[..60];

    /// <summary>Whether a second write replaces the content in one request.</summary>
    public bool IsReplaceable { get; init; }
}

/// <summary>One stored instance of a <see cref="DataKind"/>.</summary>
internal sealed class Item(DataKind kind, string label)
{
    private string? _seen;
    private int _bytes = kind.ContentBytes;

    public string Name { get; } = $"{MatrixStore.Prefix}{label}-{kind.Name}";

    /// <summary>It includes <see cref="Name"/>, so one search finds both.</summary>
    public string Content => $"content of {Name}".PadRight(_bytes, '.');

    public string? Trace => kind.Trace?.Invoke(this);

    /// <summary>The id, token or version that the store chose.</summary>
    public string Id { get; set; } = "";

    public async Task WriteAsync(Caller caller)
    {
        await kind.Write(caller, this);
        _seen = await ReadAsync(caller);
        Assert.True(_seen is not null, $"{Name} is missing after its write.");
    }

    public Task ShrinkAsync(Caller caller)
    {
        _bytes = _bytes * 3 / 4;
        return WriteAsync(caller);
    }

    public async Task<string?> ReadAsync(Caller caller)
    {
        try
        {
            return await kind.Read(caller, this);
        }
        catch (RefusedException refusal) when (refusal.Status is 404 or 410)
        {
            return null;
        }
    }

    public async Task AssertIntactAsync(Caller caller) => Assert.Equal(_seen, await ReadAsync(caller) ?? "missing");

    public async Task AssertMissingAsync(Caller caller) => Assert.Null(await ReadAsync(caller));

    /// <summary>Asserts that the item is intact and can still be used, which ends it.</summary>
    public async Task FinishAsync(Caller caller)
    {
        await AssertIntactAsync(caller);
        await (kind.Finish?.Invoke(caller, this) ?? DeleteAsync(caller));
    }

    public async Task DeleteAsync(Caller caller)
    {
        if (kind.Delete is { } delete)
        {
            await delete(caller, this);
            await AssertMissingAsync(caller);
        }
    }
}
