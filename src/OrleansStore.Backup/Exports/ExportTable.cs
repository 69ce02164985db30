using System.Collections.Concurrent;
using OrleansStore.Backup.Cuts;

namespace OrleansStore.Backup.Exports;

/// <summary>The open exports of one process, each with its cut. Safe for concurrent use.</summary>
/// <remarks>Any reader may export, so the number of cuts, their idle time and the share of the time in which they delay writes are limited.</remarks>
internal sealed class ExportTable(BackupRunner runner, TimeProvider time, IRandomSource random) : IAsyncDisposable
{
    public const int MaxOpen = 32;

    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, OpenExport> _open = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _turn = new(1);

    // The last search for a cut. The next one waits for as long as it took.
    private (long EndedAt, TimeSpan Took) _search;

    /// <summary>Finds a cut, and keeps it until the export is closed or idle.</summary>
    /// <returns>The id of the export, and its instant.</returns>
    public async Task<(string Id, WallTime Time)> OpenAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_open.Count >= MaxOpen)
            {
                throw new StoreException(ErrorCode.Throttled, $"This server has {MaxOpen} open exports. Try again when one has ended.", isTransient: true);
            }

            var (cut, reader) = await FindCutAsync(cancellationToken);
            var id = $"{random.NextUInt64():x16}";
            _open[id] = new OpenExport(cut, reader, time.CreateTimer(state => _ = CloseAsync(id), null, IdleTimeout, Timeout.InfiniteTimeSpan));
            return (id, cut.Time);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Reads a keyspace of an export, and keeps the export open.</summary>
    /// <exception cref="StoreException">This process has no such export, or its cut is lost.</exception>
    public async Task<T> ReadAsync<T>(string id, KeyspaceId keyspace, Func<KeyspaceExport, Task<T>> read)
    {
        var export = _open.GetValueOrDefault(id) ?? throw new StoreException(
            ErrorCode.NotFound, $"This server has no such export. An export ends at a restart, and after {Durations.Format(IdleTimeout)} without a request.");
        export.Idle.Change(IdleTimeout, Timeout.InfiniteTimeSpan);
        try
        {
            return await read(export.Keyspaces.GetOrAdd(keyspace, _ => new KeyspaceExport(export.Cut, export.Reader, keyspace)));
        }
        catch (CutLostException lost)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The export cannot go on, because {lost.Message}. Export again.", innerException: lost);
        }
    }

    /// <summary>Releases the cut of an export.</summary>
    /// <returns>Whether it was open.</returns>
    public async Task<bool> CloseAsync(string id)
    {
        if (!_open.TryRemove(id, out var export))
        {
            return false;
        }

        export.Idle.Dispose();
        await export.Cut.DisposeAsync();
        return true;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_open.Keys.Order(StringComparer.Ordinal).Select(CloseAsync));

    private async Task<(Cut Cut, CutReader Reader)> FindCutAsync(CancellationToken cancellationToken)
    {
        var rest = (_search.Took < MaxRest ? _search.Took : MaxRest) - time.GetElapsedTime(_search.EndedAt);
        await (rest > TimeSpan.Zero ? Task.Delay(rest, time, cancellationToken) : Task.CompletedTask);
        var began = time.GetTimestamp();
        try
        {
            return await runner.OpenAsync(cancellationToken);
        }
        finally
        {
            _search = (time.GetTimestamp(), time.GetElapsedTime(began));
        }
    }

    private sealed record OpenExport(Cut Cut, CutReader Reader, ITimer Idle)
    {
        public ConcurrentDictionary<KeyspaceId, KeyspaceExport> Keyspaces { get; } = new();
    }
}
