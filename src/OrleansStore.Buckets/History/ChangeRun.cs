using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>Consecutive events of one revision, which are generated from tables whenever they are read. It grows only during its command.</summary>
/// <param name="tables">The tables, which must stay pinned while a history has the run.</param>
/// <param name="read">Returns the events after skipping a number of them. It may go on beyond the end of the run.</param>
internal sealed class ChangeRun(ITableSet tables, Func<int, IEnumerable<ChangeEvent>> read)
{
    /// <summary>An estimate of the memory of a run.</summary>
    public const int MemoryBytes = 256;

    public ITableSet Tables => tables;

    public int Count { get; set; }

    /// <summary>The sum of <see cref="ChangeEvent.SizeBytes"/>.</summary>
    public long Bytes { get; set; }

    public IEnumerable<ChangeEvent> Read(int skip = 0) => read(skip).Take(Count - skip);

    /// <summary>Returns a run of some of the events, which it reads once to count them.</summary>
    public ChangeRun Filter(Func<ChangeEvent, bool> isKept)
    {
        var part = new ChangeRun(tables, skip => Read().Where(isKept).Skip(skip));
        foreach (var change in Read().Where(isKept))
        {
            (part.Count, part.Bytes) = (part.Count + 1, part.Bytes + change.SizeBytes);
        }

        return part;
    }
}
