using System.Text.Json;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>Writes records as lines, keyspace by keyspace and in key order. Holds one page of records at a time.</summary>
/// <param name="plan">The keyspaces.</param>
/// <param name="open">Returns the store for the name of a keyspace.</param>
/// <param name="options">The key range, and how it is read.</param>
/// <param name="asBase64">Whether keys are written in base64.</param>
internal sealed class ExportRun(ExportPlan plan, Func<string, IStore> open, ScanOptions options, bool asBase64)
{
    private const int FlushBytes = 64 * 1024;

    private readonly Dictionary<string, int> _lostBuckets = [];
    private ScanOptions _range = options;
    private int _finishedKeyspaces;
    private bool _hasStarted;
    private long _records;

    public ExportPlan Plan => plan;

    /// <summary>Reads the records of the fronts, which follow the others of their keyspace; null if the export covers only some keys.</summary>
    public FrontRecordReader? Fronts { get; init; }

    /// <summary>How many records were written.</summary>
    public long Records => Volatile.Read(ref _records);

    /// <summary>How many of them belong to a lease.</summary>
    public long LeasedRecords { get; private set; }

    /// <summary>How many bytes their values have.</summary>
    public long ValueBytes { get; private set; }

    /// <summary>The keyspace that is being exported, or the last one.</summary>
    public KeyspaceDefinition Keyspace => plan.Keyspaces[Math.Min(_finishedKeyspaces, plan.Keyspaces.Count - 1)];

    /// <summary>The last key of <see cref="Keyspace"/> that was written; null if there is none.</summary>
    public StoreKey? LastKey { get; private set; }

    /// <summary>Whether records are read from a surviving datacenter: without a majority, and including uncommitted log entries.</summary>
    public bool IsFromSurvivor => _range.Consistency == ReadConsistency.Uncommitted;

    /// <summary>For each keyspace, the number of buckets that no reachable datacenter has. Only an export from a survivor continues without them.</summary>
    public IReadOnlyDictionary<string, int> LostBuckets => _lostBuckets;

    /// <summary>Makes the next run read from a surviving datacenter.</summary>
    public void SwitchToSurvivor() => _range = _range with { Consistency = ReadConsistency.Uncommitted };

    /// <summary>Returns the smallest byte string that sorts after a key.</summary>
    public static byte[] After(StoreKey key) => [.. key.Bytes.Span, 0];

    /// <summary>Writes all records. After a failure the output has whole lines up to <see cref="LastKey"/>, and another call continues there.</summary>
    /// <exception cref="StoreException">A request to the store failed.</exception>
    /// <exception cref="IOException">The output cannot be written.</exception>
    public async Task RunAsync(Stream output, CancellationToken cancellationToken)
    {
        using var lines = new MemoryStream();
        using var json = new Utf8JsonWriter(lines);
        try
        {
            if (plan.HasFrame && !_hasStarted)
            {
                ExportFrame.WriteFirst(json, plan.Keyspaces);
                EndLine(json, lines);
            }

            for (_hasStarted = true; _finishedKeyspaces < plan.Keyspaces.Count; _finishedKeyspaces++)
            {
                await WriteKeyspaceAsync(json, lines, output, cancellationToken);
                LastKey = null;
            }

            if (plan.HasFrame)
            {
                ExportFrame.WriteLast(json, _records);
                EndLine(json, lines);
            }
        }
        finally
        {
            // Every record that was counted is also written, however the export ends.
            await FlushAsync(lines, output);
            await output.FlushAsync(CancellationToken.None);
        }
    }

    private async Task WriteKeyspaceAsync(Utf8JsonWriter json, MemoryStream lines, Stream output, CancellationToken cancellationToken)
    {
        var keyspace = Keyspace;
        var range = _range with
        {
            Start = LastKey is { } last ? After(last) : _range.Start,
            OnLostBuckets = count => _lostBuckets[keyspace.Name] = Math.Max(_lostBuckets.GetValueOrDefault(keyspace.Name), count),
        };
        try
        {
            var items = open(keyspace.Name).ScanAsync(range, cancellationToken);
            await foreach (var item in Fronts is null ? items : items.Concat(Fronts.ReadAsync(keyspace, range, cancellationToken)))
            {
                TransferRecord.Write(json, item, plan.HasFrame && !keyspace.IsDefault ? keyspace.Name : null, asBase64);
                EndLine(json, lines);
                LastKey = item.Key.Namespace == NamespaceId.Fronts ? LastKey : item.Key;
                ValueBytes += item.ValueBytes;
                LeasedRecords += item.Lease is null ? 0 : 1;
                Volatile.Write(ref _records, _records + 1);
                if (lines.Length >= FlushBytes)
                {
                    await FlushAsync(lines, output);
                }
            }
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable && IsFromSurvivor && LastKey is null && keyspace.Buckets is { } buckets)
        {
            // A keyspace that lived only in the lost datacenters must not prevent the rescue of the others.
            _lostBuckets[keyspace.Name] = buckets;
        }
    }

    private static void EndLine(Utf8JsonWriter json, MemoryStream lines)
    {
        json.Flush();
        json.Reset();
        lines.WriteByte((byte)'\n');
    }

    private static async Task FlushAsync(MemoryStream lines, Stream output)
    {
        await output.WriteAsync(lines.GetBuffer().AsMemory(0, (int)lines.Length), CancellationToken.None);
        lines.SetLength(0);
    }
}
