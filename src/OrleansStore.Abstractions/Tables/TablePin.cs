namespace OrleansStore.Tables;

/// <summary>Keeps a set of tables on disk until its owner disposes of it. Safe for concurrent use.</summary>
/// <param name="tables">The set.</param>
/// <param name="release">Called once, so that an owner can never release the pin of another. It does no IO.</param>
internal sealed class TablePin(ITableSet tables, Action release) : IDisposable
{
    private Action? _release = release;

    public ITableSet Tables => tables;

    public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
}
