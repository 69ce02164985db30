using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The names of the queues of one keyspace, for lists and metrics. No job depends on it. Safe for concurrent use.</summary>
/// <remarks>Each name is a system record that holds the time of its last known use. This is a stored format.</remarks>
internal sealed class QueueRegistry(KeyspaceQueues queues)
{
    /// <summary>System records stay in memory, so further queues are not listed.</summary>
    public const int MaxQueues = 10_000;

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromHours(6);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UnusedTime = TimeSpan.FromDays(1);

    private ImmutableSortedDictionary<string, MonotonicTime> _knownUntil = ImmutableSortedDictionary.Create<string, MonotonicTime>(StringComparer.Ordinal);

    public static byte[] Prefix { get; } = [.. "Q{queues}"u8];

    /// <summary>Whether this process has registered a queue, so that the keyspace is worth counting.</summary>
    public bool WasUsed { get; set; }

    public static string NameOf(StoreRecord entry) => Encoding.UTF8.GetString(entry.Key.Bytes.Span[Prefix.Length..]);

    /// <summary>Returns the scan for a page of the names with a prefix, from a name on.</summary>
    public static ScanRequest ScanOf(string prefix, string start) => new(NamespaceId.System, KeyOf(prefix), KeyOf(start), limit: ScanRequest.MaxLimit);

    /// <summary>Registers the queues in which a transaction puts records. Any client can enqueue that way.</summary>
    public Task NoteAsync(Transaction transaction, TimeSpan patience)
    {
        var noted = Task.CompletedTask;
        foreach (var step in transaction.AllOperations)
        {
            if (step.Kind == OperationKind.Put && QueueKeys.NameOf(step.Key) is { } name && NoteAsync(name, patience) is { IsCompleted: false } pending)
            {
                noted = Task.WhenAll(noted, pending);
            }
        }

        return noted;
    }

    /// <summary>Registers a queue unless that was done lately. The task ends after <paramref name="patience"/> at the latest, and never fails.</summary>
    public Task NoteAsync(string name, TimeSpan patience)
    {
        var now = queues.Environment.Now;
        if (Volatile.Read(ref _knownUntil).TryGetValue(name, out var until) && now < until)
        {
            return Task.CompletedTask;
        }

        Remember(name, RetryDelay);
        return Task.WhenAny(TryRegisterAsync(name), Task.Delay(patience, queues.Environment.Time));
    }

    /// <summary>Removes the entry of an empty queue if it has not been used for a day.</summary>
    public async Task RemoveIfUnusedAsync(StoreRecord entry, CancellationToken cancellationToken)
    {
        if (queues.Environment.Wall - new WallTime(BinaryPrimitives.ReadInt64BigEndian(entry.Value.Span)) > UnusedTime)
        {
            Remember(NameOf(entry), TimeSpan.Zero);
            var removal = Transaction.Of(Operation.Delete(entry.Key), JobChanges.Unchanged(entry.Key, entry));
            _ = await queues.Service.WriteAsync(removal, default, KeyspaceQueues.Background, cancellationToken);
        }
    }

    /// <summary>Registers a queue, unless the list is full. Returns false if the store has not served that.</summary>
    public async Task<bool> TryRegisterAsync(string name)
    {
        var (key, time, context) = (new StoreKey(NamespaceId.System, KeyOf(name)), new byte[sizeof(long)], KeyspaceQueues.Background);
        BinaryPrimitives.WriteInt64BigEndian(time, queues.Environment.Wall.UnixMilliseconds);
        WasUsed = true;
        try
        {
            var count = await queues.Scanner.ScanAsync(ScanOf("", "").At(ReadConsistency.Eventual).ToCount(), context, CancellationToken.None);
            var put = Transaction.Of(Operation.Put(key, time), count.Totals?.Count >= MaxQueues ? [Guard.Exists(key)] : []);
            var status = (await queues.Service.WriteAsync(put, default, context, CancellationToken.None)).Result.Status;
            if (status == WriteStatus.Applied)
            {
                Remember(name, RenewalInterval);
            }

            return status is WriteStatus.Applied or WriteStatus.PreconditionFailed;
        }
        catch (StoreException)
        {
            // The caller's own request reports such a refusal, and the next use of the queue tries again.
            return false;
        }
    }

    private static byte[] KeyOf(string name) => [.. Prefix, .. Encoding.UTF8.GetBytes(name)];

    private void Remember(string name, TimeSpan time) => ImmutableInterlocked.Update(
        ref _knownUntil, known => (known.Count < 2 * MaxQueues ? known : known.Clear()).SetItem(name, queues.Environment.Now + time));
}
