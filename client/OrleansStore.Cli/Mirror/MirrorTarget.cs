using System.Collections.Immutable;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Mirror;

/// <summary>The keys with a prefix in the keyspace that a mirror writes to.</summary>
/// <remarks>
/// The mirror marks its records with a content type. It thereby recognizes its own copy after a restart without storing any state, and notices when clients
/// have begun to write to the target.
/// </remarks>
internal sealed class MirrorTarget(CliSession session, string keyspace, ReadOnlyMemory<byte> prefix)
{
    private const string ContentType = "application/octet-stream; mirrored=1";

    // The target's revision is lifted this far above the source's, and again when the source has covered half of the distance.
    private const ulong Headroom = 1_000_000_000;

    // The settings with which the fronts create their keyspaces.
    private static readonly KeyspaceOptions Settings = new()
    {
        Buckets = 1,
        Policy = new KeyspacePolicy { History = TimeSpan.FromHours(1), HistoryBytes = 256 * 1024 * 1024 },
    };

    private ulong _liftedTo;

    // A write that may still take effect.
    private (StoreKey Key, RequestId Id)? _unsettled;

    public HttpStore Store { get; } = session.Connection.InKeyspace(keyspace);

    public static Operation PutOf(StoreKey key, byte[] value, ulong flags, LeaseId? lease) =>
        Operation.Put(key, value, ContentType, owner: lease?.Owner).WithWideFlags(flags);

    public static bool IsMirrored(StoreItem item) => item.ContentType == ContentType;

    /// <summary>Creates the keyspace if it is missing, and makes sure that no write of an earlier pass can still take effect.</summary>
    /// <exception cref="FailureException">The keyspace exists, and the fronts could not use it.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var found = (await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken)).FirstOrDefault(each => each.Name == keyspace)
            ?? await session.Connection.CreateKeyspaceAsync(keyspace, Settings, cancellationToken);
        if (found.Buckets != 1 || found.Policy.DefaultTimeToLive > TimeSpan.Zero)
        {
            throw new FailureException(
                ErrorCode.KeyspaceDiffers,
                $"The keyspace {keyspace} has {(found.Buckets == 1 ? "a default time to live" : $"{found.Buckets} buckets")}. Nothing was copied.",
                "A mirror needs one bucket and no default time to live. Name a new keyspace with --keyspace, and the mirror creates it.");
        }

        if (_unsettled is var (key, id))
        {
            var outcome = await Store.GetOutcomeAsync(key, id, cancellationToken: cancellationToken);
            _unsettled = outcome.Status <= OutcomeStatus.Expired
                ? null
                : throw new StoreException(ErrorCode.Unavailable, "The outcome of the last write is still unknown.", isTransient: true);
        }
    }

    public IAsyncEnumerable<StoreItem> ScanAsync(bool includeValues, CancellationToken cancellationToken) =>
        Store.ScanAsync(new ScanOptions { Prefix = prefix, IncludeValues = includeValues, PageSize = ScanRequest.MaxLimit, Timeout = session.PageTimeout },
            cancellationToken);

    /// <summary>Returns whether the target has any record.</summary>
    /// <exception cref="FailureException">It has a record that no mirror wrote.</exception>
    public async Task<bool> RequireOnlyMirroredAsync(CancellationToken cancellationToken)
    {
        var hasRecords = false;
        await foreach (var item in ScanAsync(includeValues: false, cancellationToken))
        {
            hasRecords = IsMirrored(item) ? true : throw InUse(item.Key);
        }

        return hasRecords;
    }

    /// <summary>Returns guards that hold until one of the keys changes. The watch alone reports another client's write too late to protect it.</summary>
    /// <exception cref="FailureException">No mirror wrote the record of a key, and it may not be overwritten.</exception>
    public async Task<ImmutableArray<Guard>> GuardAsync(IReadOnlyList<StoreKey> keys, bool overwrites, CancellationToken cancellationToken) =>
    [
        .. keys.Zip(await Store.GetManyAsync(keys, cancellationToken), (key, item) => item is null ? Guard.NotExists(key)
            : overwrites || IsMirrored(item) ? Guard.RevisionIn(key, item.Revision)
            : throw InUse(key)),
    ];

    /// <summary>Watches the target until it is cancelled, and sets <paramref name="opened"/> once no write can be missed.</summary>
    /// <exception cref="FailureException">Another client has put a record.</exception>
    public async Task WatchForClientsAsync(TaskCompletionSource opened, CancellationToken cancellationToken)
    {
        await foreach (var received in Store.WatchAsync(WatchRequest.ForRange(NamespaceId.Default, prefix) with { IncludeValues = false }, cancellationToken))
        {
            opened.TrySetResult();
            if (received.Changes?.Changes.FirstOrDefault(static change => change.Record is { ContentType: not ContentType }) is { } foreign)
            {
                throw InUse(foreign.Key);
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw new StoreException(ErrorCode.Unavailable, "The watch of the target has ended.", isTransient: true);
    }

    /// <summary>Keeps the target's revisions above the source's. Every revision that a client knows from the source then counts as compacted.</summary>
    public async ValueTask StayAboveAsync(ulong sourceRevision, CancellationToken cancellationToken)
    {
        if (sourceRevision + (Headroom / 2) > _liftedTo)
        {
            await Store.LiftRevisionAsync(new Revision(sourceRevision + Headroom), cancellationToken);
            _liftedTo = sourceRevision + Headroom;
        }
    }

    public async ValueTask CommitAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        try
        {
            await Store.CommitAsync(transaction, cancellationToken: cancellationToken).ThrowIfNotApplied();
        }
        catch (OutcomeUnknownException unknown)
        {
            _unsettled = (transaction.Operations[0].Key, unknown.RequestId);
            cancellationToken.ThrowIfCancellationRequested();
            throw new StoreException(ErrorCode.Unavailable, "The store did not confirm a write in time.", isTransient: true);
        }
    }

    private FailureException InUse(StoreKey key) => new(new Failure(
        ExitCode.PreconditionFailed,
        "target-in-use",
        $"Another client has written {KeyText.Show(key)} in the keyspace {keyspace}, so the mirror has stopped.",
        "If the switch is done, the mirror is no longer needed. To replace all records of the prefix with those of the source, add --overwrite."));
}
