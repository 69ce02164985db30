namespace OrleansStore.Datacenters.Access.Audit;

/// <summary>The lines of the audit log that are not written yet. It sums up repeated events, and its size is bounded. Not safe for concurrent use.</summary>
/// <remarks>
/// The first occurrence of an event in a period is queued at once, and its repetitions become one more line at the end of the period. Each kind of event has
/// its own limits, so a flood of one kind displaces no other. Changes are never summed up.
/// </remarks>
internal sealed class AuditQueue
{
    /// <summary>The most changes that wait for the file.</summary>
    public const int MaxChanges = 10_000;

    /// <summary>The most different events of one kind in a period. Further ones are summed up by user and right.</summary>
    public const int MaxDistinct = 500;

    /// <summary>The most such sums of one kind in a period. Further events become a single sum.</summary>
    public const int MaxMerged = 100;

    private readonly Queue<AuditLine> _lines = new();
    private readonly Dictionary<string, Dictionary<AuditEntry, AuditLine>> _repetitionsByKind = [];
    private int _changes;

    /// <summary>The number of events that were given up so far.</summary>
    public long Dropped { get; private set; }

    /// <summary>The oldest line; null if there is none.</summary>
    public AuditLine? First => _lines.TryPeek(out var line) ? line : null;

    /// <returns>Whether a line was queued.</returns>
    public bool Add(AuditEntry entry, DateTimeOffset now) => entry.IsChange ? AddChange(entry, now) : AddRepeatable(entry, now);

    /// <summary>Removes the oldest line, after it was written.</summary>
    public void RemoveFirst() => _changes -= _lines.Dequeue().Entry.IsChange ? 1 : 0;

    /// <summary>Queues the sums, and starts a new period. The caller must then write or drop the lines, which keeps the queue bounded.</summary>
    public void EndPeriod()
    {
        foreach (var sum in _repetitionsByKind.Values.SelectMany(static sums => sums.Values).Where(static sum => sum.Count > 0).OrderBy(static sum => sum.Time))
        {
            _lines.Enqueue(sum);
        }

        _repetitionsByKind.Clear();
    }

    /// <summary>Gives up the queued lines after the file has failed.</summary>
    /// <param name="keepsChanges">Whether changes stay for another attempt.</param>
    public void Drop(bool keepsChanges)
    {
        for (var remaining = _lines.Count; remaining > 0; remaining--)
        {
            var line = _lines.Dequeue();
            if (line.Entry.IsChange && keepsChanges)
            {
                _lines.Enqueue(line);
            }
            else
            {
                Dropped += line.Count;
            }
        }

        _changes = _lines.Count;
    }

    private bool AddChange(AuditEntry entry, DateTimeOffset now)
    {
        if (_changes == MaxChanges)
        {
            Dropped++;
            return false;
        }

        _changes++;
        _lines.Enqueue(new AuditLine(entry, now, 1));
        return true;
    }

    private bool AddRepeatable(AuditEntry entry, DateTimeOffset now)
    {
        if (!_repetitionsByKind.TryGetValue(entry.Kind, out var sums))
        {
            sums = _repetitionsByKind[entry.Kind] = [];
        }

        if (sums.Count < MaxDistinct && sums.TryAdd(entry, new AuditLine(entry, now, 0)))
        {
            _lines.Enqueue(new AuditLine(entry, now, 1));
            return true;
        }

        if (!sums.ContainsKey(entry))
        {
            var rest = new AuditEntry(entry.Kind, entry.Datacenter) { IsMerged = true };
            var byUser = rest with { User = entry.User, Right = entry.Right };
            entry = sums.Count < MaxDistinct + MaxMerged || sums.ContainsKey(byUser) ? byUser : rest;
        }

        sums[entry] = new AuditLine(entry, now, sums.GetValueOrDefault(entry).Count + 1);
        return false;
    }
}
