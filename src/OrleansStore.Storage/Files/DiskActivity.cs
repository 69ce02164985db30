namespace OrleansStore.Storage.Files;

/// <summary>Lists the disk operations that have begun and not completed. Safe for concurrent use, and it never waits for a disk.</summary>
/// <remarks>Only its observer advances its clock. The observer can so leave out the time in which the whole process did not run.</remarks>
internal sealed class DiskActivity
{
    private readonly Lock _gate = new();
    private readonly List<Operation> _running = [];
    private TimeSpan _now;

    /// <summary>Records an operation until the result is disposed of.</summary>
    public Operation Begin(string path)
    {
        lock (_gate)
        {
            _running.Add(new Operation(this, path, _now));
            return _running[^1];
        }
    }

    public void Advance(TimeSpan elapsed)
    {
        lock (_gate)
        {
            _now += elapsed;
        }
    }

    /// <summary>Returns the path of the oldest operation that has run for at least the given time, or null.</summary>
    public string? FindOverdue(TimeSpan limit, string suffix = "")
    {
        lock (_gate)
        {
            for (var i = 0; i < _running.Count && _now - _running[i].Began >= limit; i++)
            {
                if (_running[i].Path.EndsWith(suffix, StringComparison.Ordinal))
                {
                    return _running[i].Path;
                }
            }

            return null;
        }
    }

    public readonly record struct Operation(DiskActivity Owner, string Path, TimeSpan Began) : IDisposable
    {
        public void Dispose()
        {
            lock (Owner._gate)
            {
                Owner._running.Remove(this);
            }
        }
    }
}
