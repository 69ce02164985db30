using System.Collections.Concurrent;

namespace OrleansStore.Service.Tracing;

/// <summary>A node in the explanation of a request. Children may be added concurrently.</summary>
/// <param name="name">A fixed word, such as <c>forward</c>.</param>
/// <param name="start">The time since the request began.</param>
/// <param name="detail">A description, such as the datacenter; may be empty.</param>
internal sealed class TimedHop(string name, TimeSpan start, string detail)
{
    private readonly ConcurrentQueue<TimedHop> _children = new();

    public string Name => name;

    public TimeSpan Start => start;

    /// <summary>The description, followed by the result once the step has ended.</summary>
    public string Detail { get; private set; } = detail;

    /// <summary>Null while the step runs.</summary>
    public TimeSpan? Duration { get; private set; }

    public IEnumerable<TimedHop> Children => _children;

    public TimedHop Add(string childName, TimeSpan childStart, string childDetail)
    {
        var child = new TimedHop(childName, childStart, childDetail);
        _children.Enqueue(child);
        return child;
    }

    public TimedHop End(TimeSpan duration, string? status = null)
    {
        (Duration, Detail) = (duration, status is null ? Detail : $"{Detail}: {status}");
        return this;
    }
}
