using System.Runtime.InteropServices;
using OrleansStore.Consensus;
using OrleansStore.Storage.Log;

namespace OrleansStore.Storage.Databases;

/// <summary>The appends for the next flush: one merged change per bucket, and the completions to report once it is durable.</summary>
/// <remarks>Not safe for concurrent use: callers hold the log's lock while it fills, and the loop owns it while it is written.</remarks>
internal sealed class AppendBatch
{
    private const int InitialBytes = 64 << 10;

    private readonly Dictionary<BucketId, BucketChange> _changes = [];
    private readonly List<QueuedCompletion> _completions = [];
    private readonly List<Entry> _copied = [];

    // The entries' data are slices of this buffer. When it is full, a larger one replaces it, and existing slices keep the old one alive.
    private byte[] _bytes = new byte[InitialBytes];
    private int _used;

    /// <summary>The size of the appends, as counted against the queue limit.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>When the first append came in, as a timestamp of the log's clock.</summary>
    public long FirstQueuedAt { get; set; }

    /// <summary>Whether the batch has no changes and no completions.</summary>
    public bool IsEmpty => _completions.Count == 0;

    public IReadOnlyCollection<BucketChange> Changes => _changes.Values;

    public ReadOnlySpan<QueuedCompletion> Completions => CollectionsMarshal.AsSpan(_completions);

    /// <summary>Copies an append into the batch and records its completion.</summary>
    public void Add(ReplicaWriter writer, in LogAppend append, in AppendRules.CheckedAppend result, in QueuedCompletion completion)
    {
        if (!_changes.TryGetValue(writer.Bucket, out var change))
        {
            change = new BucketChange(writer);
            _changes.Add(writer.Bucket, change);
        }

        Diagnostics.Invariant.Check(change.Writer == writer, $"{writer} and {change.Writer} are in the same flush");
        _copied.Clear();
        foreach (ref readonly var entry in append.Entries.Span)
        {
            _copied.Add(entry with { Data = Copy(entry.Data.Span) });
        }

        change.Merge(append, result, CollectionsMarshal.AsSpan(_copied));
        SizeBytes += result.SizeBytes;
        _completions.Add(completion);
    }

    public void AddBarrier(TaskCompletionSource barrier) => _completions.Add(new QueuedCompletion(default, default, 0, barrier));

    public void Clear()
    {
        _changes.Clear();
        _completions.Clear();
        _copied.Clear();
        _used = 0;
        SizeBytes = 0;
    }

    private Memory<byte> Copy(ReadOnlySpan<byte> data)
    {
        if (_bytes.Length - _used < data.Length)
        {
            _bytes = new byte[Math.Max(_bytes.Length * 2, data.Length)];
            _used = 0;
        }

        var copy = _bytes.AsMemory(_used, data.Length);
        data.CopyTo(copy.Span);
        _used += data.Length;
        return copy;
    }
}
