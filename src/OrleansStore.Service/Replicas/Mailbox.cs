using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Service.Replicas;

/// <summary>
/// The input queue of one bucket, with many writers and one reader at a time. It uses almost no memory while empty, as it is for most buckets.
/// </summary>
internal sealed class Mailbox
{
    private readonly Lock _gate = new();
    private Queue<HostInput>? _inputs;

    /// <summary>
    /// Whether the mailbox is empty. The lock makes earlier additions visible to this thread, and this thread's earlier writes visible to later producers.
    /// </summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _inputs is not { Count: > 0 };
            }
        }
    }

    /// <summary>How many inputs wait.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _inputs?.Count ?? 0;
            }
        }
    }

    /// <summary>Adds an input at the end.</summary>
    public void Add(HostInput input)
    {
        lock (_gate)
        {
            (_inputs ??= new Queue<HostInput>()).Enqueue(input);
        }
    }

    /// <summary>Returns the next input without removing it.</summary>
    public bool TryPeek([MaybeNullWhen(false)] out HostInput input)
    {
        lock (_gate)
        {
            input = _inputs is { Count: > 0 } inputs ? inputs.Peek() : null;
            return input is not null;
        }
    }

    /// <summary>Drops the input that the reader has just looked at.</summary>
    public void Drop()
    {
        lock (_gate)
        {
            _inputs!.Dequeue();
        }
    }

    /// <summary>Releases the queue's memory if the mailbox is empty.</summary>
    public void Trim()
    {
        lock (_gate)
        {
            _inputs = _inputs is { Count: > 0 } inputs ? inputs : null;
        }
    }
}
