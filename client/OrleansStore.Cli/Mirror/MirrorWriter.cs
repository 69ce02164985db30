using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Mirror.Sources;

namespace OrleansStore.Cli.Mirror;

/// <summary>Collects changes into transactions, and writes these to the target one after the other.</summary>
/// <param name="target">The target.</param>
/// <param name="leases">Provides the leases of keys that have a lifetime.</param>
/// <param name="notify">Receives a message for each record that the store cannot hold.</param>
internal sealed class MirrorWriter(MirrorTarget target, StandInLeases leases, Action<string> notify)
{
    private const int BatchBytes = 1024 * 1024;
    private const int ShownKeyBytes = 100;

    private readonly List<Operation> _batch = [];
    private readonly HashSet<StoreKey> _keys = [];
    private int _bytes;

    /// <summary>Whether it may replace records that no mirror wrote.</summary>
    public bool Overwrites { get; set; }

    public long Written { get; private set; }

    public long Deleted { get; private set; }

    /// <summary>The number of records that exceed a limit of the store.</summary>
    public long Skipped { get; private set; }

    /// <summary>Adds a put or a deletion. It is certain to be in the target only after <see cref="FlushAsync"/>.</summary>
    public async ValueTask AddAsync(SourceRecord change, CancellationToken cancellationToken)
    {
        var isKeyValid = change.Key.Length is > 0 and <= StoreLimits.MaxKeyBytes;
        if (change.Value is { } tooLarge && (!isKeyValid || tooLarge.Length > StoreLimits.DefaultMaxValueBytes))
        {
            Skipped++;
            notify($"ostore: Skipped {KeyText.Show(change.Key.AsSpan(0, Math.Min(change.Key.Length, ShownKeyBytes)))}: its key has {change.Key.Length} bytes "
                + $"and its value {tooLarge.Length}. The limits are {StoreLimits.MaxKeyBytes} and {StoreLimits.DefaultMaxValueBytes}.");

            // If an earlier value stayed in the target, readers would take it for the current one.
            change = new SourceRecord(change.Key, null);
        }
        else
        {
            (Written, Deleted) = change.Value is null ? (Written, Deleted + 1) : (Written + 1, Deleted);
        }

        if (!isKeyValid)
        {
            return;
        }

        var key = new StoreKey(NamespaceId.Default, change.Key);
        if (_batch.Count == StoreLimits.MaxOperations || _bytes >= BatchBytes || _keys.Contains(key))
        {
            await FlushAsync(cancellationToken);
        }

        var lease = await leases.AssignAsync(key, change.Lifetime, cancellationToken);
        _batch.Add(change.Value is { } value ? MirrorTarget.PutOf(key, value, change.Flags, lease) : Operation.Delete(key));
        _keys.Add(key);
        _bytes += change.Key.Length + (change.Value?.Length ?? 0);
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (_batch.Count > 0)
        {
            var guards = await target.GuardAsync([.. _keys], Overwrites, cancellationToken);
            await target.CommitAsync(new Transaction(guards, [.. _batch]), cancellationToken);
            _batch.Clear();
            _keys.Clear();
            _bytes = 0;
        }
    }
}
