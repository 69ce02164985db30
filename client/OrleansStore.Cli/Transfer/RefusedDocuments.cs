namespace OrleansStore.Cli.Transfer;

/// <summary>The documents of an import that their collections have refused, which get another attempt when all other lines are written.</summary>
/// <remarks>
/// A unique value may still belong to a document that a later line changes. Such a holder is written first, and documents that hold each other's values
/// are written together. <see cref="TryAdd"/> and <see cref="Remove"/> are safe for concurrent use.
/// </remarks>
internal sealed class RefusedDocuments
{
    private const long MaxBytes = 256 * 1024 * 1024;
    private const int BytesPerLine = 512;

    private readonly Lock _lock = new();
    private readonly Dictionary<(ImportTarget Target, StoreKey Key), ImportLine> _waiting = [];
    private long _bytes;

    /// <summary>The number of the first line that is still waiting; null if none is.</summary>
    public long? FirstLine => _waiting.Count > 0 ? _waiting.Values.Min(static line => line.Number) : null;

    /// <summary>Returns false if the memory for such lines is used up. No earlier line of the key may be waiting.</summary>
    public bool TryAdd(ImportLine line)
    {
        lock (_lock)
        {
            if (_bytes + SizeOf(line) > MaxBytes)
            {
                return false;
            }

            _bytes += SizeOf(line);
            _waiting.Add((line.Target, line.Record.Key), line);
            return true;
        }
    }

    /// <summary>Forgets the waiting line with the key of this one, and returns whether there was one.</summary>
    public bool Remove(ImportLine line)
    {
        lock (_lock)
        {
            var wasWaiting = _waiting.Remove((line.Target, line.Record.Key), out var earlier);
            _bytes -= wasWaiting ? SizeOf(earlier!) : 0;
            return wasWaiting;
        }
    }

    /// <summary>Writes the waiting lines.</summary>
    /// <param name="done">Receives each line with its outcome, and with the error if it is refused for good.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <exception cref="StoreException">The store has failed.</exception>
    public async Task RetryAsync(Action<ImportLine, ImportOutcome, StoreException?> done, CancellationToken cancellationToken)
    {
        foreach (var first in _waiting.Values.OrderBy(static line => line.Number).ToList())
        {
            if (_waiting.ContainsKey((first.Target, first.Record.Key)))
            {
                await RetryAsync(first, Finish, cancellationToken);
            }
        }

        void Finish(ImportLine line, ImportOutcome outcome, StoreException? refusal)
        {
            Remove(line);
            done(line, outcome, refusal);
        }
    }

    private static int SizeOf(ImportLine line) => BytesPerLine + line.Record.Key.Bytes.Length + line.Record.Value.Length;

    private async Task RetryAsync(ImportLine first, Action<ImportLine, ImportOutcome, StoreException?> finish, CancellationToken cancellationToken)
    {
        // Each group waits for the next one, which holds one of its values. The lines of a group can only be written together.
        var (target, writer) = (first.Target, new GroupWriter(first.Target));
        List<List<ImportLine>> path = [[first]];
        HashSet<StoreKey> entered = [first.Record.Key];
        while (path is [.., var group])
        {
            var (outcome, refusal) = await writer.WriteAsync(group, cancellationToken);
            var holder = refusal?.Refusal?.Holder is { } key ? _waiting.GetValueOrDefault((target, target.Unqualify(key))) : null;
            if (refusal is null)
            {
                group.ForEach(line => finish(line, outcome, null));
                group.Clear();
            }
            else if (holder is null || group.Contains(holder))
            {
                var line = group.Find(each => refusal.Refusal is { } named && each.Record.Key == target.Unqualify(named.Document)) ?? group[0];
                var isStored = await writer.IsStoredAsync(line, cancellationToken);
                finish(line, isStored ? ImportOutcome.Existing : ImportOutcome.Refused, isStored ? null : refusal);

                // The cycle is broken, so the others are on their own again.
                path.InsertRange(path.Count - 1, group.Where(each => each != line).Select(static each => new List<ImportLine> { each }));
                group.Clear();
            }
            else if (entered.Add(holder.Record.Key))
            {
                path.Add([holder]);
            }
            else
            {
                var start = path.FindIndex(each => each.Contains(holder));
                path = [.. path[..start], [.. path[start..].SelectMany(static each => each)]];
            }

            if (path[^1].Count == 0)
            {
                path.RemoveAt(path.Count - 1);
            }
        }
    }
}
