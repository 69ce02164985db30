using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Work;

/// <summary>Knows the background work of one silo by name, with its last success and error. Safe for concurrent use.</summary>
/// <remarks>The parts of a silo stop at different times, so each runs its work in a <see cref="WorkGroup"/> of its own.</remarks>
internal sealed class Supervisor(TimeProvider time, ILogger logger)
{
    private ImmutableSortedDictionary<string, WorkRecord> _records = ImmutableSortedDictionary.Create<string, WorkRecord>(StringComparer.Ordinal);

    /// <summary>Called with the name of a worker at the start of each of its steps. Tests inject exceptions with it.</summary>
    public Action<string>? BeforeStep { get; set; }

    /// <summary>Returns the record of a name, and creates it at the first call. Names become metric labels, so their number must be small.</summary>
    /// <param name="name">The name.</param>
    /// <param name="isRepeated">Whether a failed run is followed by another one.</param>
    public WorkRecord RecordOf(string name, bool isRepeated = true)
    {
        if (_records.TryGetValue(name, out var known))
        {
            return known;
        }

        ImmutableInterlocked.Update(
            ref _records,
            static (records, added) => records.ContainsKey(added.Name) ? records : records.Add(added.Name, added),
            new WorkRecord(name, isRepeated, time, logger));
        return _records[name];
    }

    /// <summary>Adds work that had to start before the silo existed.</summary>
    public void Add(WorkRecord record) => ImmutableInterlocked.Update(ref _records, records => records.SetItem(record.Name, record));

    /// <summary>Describes all work, in the order of its names.</summary>
    public ImmutableArray<WorkerStatus> List() => [.. _records.Select(static each => each.Value.Status)];

    /// <summary>Returns the names of the workers whose latest step ended with an unexpected exception.</summary>
    public IEnumerable<string> ListDefective() => _records.Where(static each => each.Value.IsDefective).Select(static each => each.Key);
}
