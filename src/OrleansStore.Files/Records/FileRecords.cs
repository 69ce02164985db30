using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Records;

/// <summary>Reads and writes the records of files in one keyspace, with the store's own principal. Safe for concurrent use.</summary>
/// <remarks>Each call has the whole timeout. A call that the store cannot serve throws <see cref="StoreException"/>.</remarks>
internal sealed class FileRecords(KeyspaceRouter router, RequestContext context)
{
    private readonly RequestContext _context = context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) };

    /// <summary>Creates the access for background work.</summary>
    public FileRecords(KeyspaceRouter router, TimeSpan timeout)
        : this(router, new RequestContext(timeout, InternalPrincipal.Store))
    {
    }

    public KeyspaceRouter Router => router;

    public RequestContext Context => _context;

    /// <summary>Whether its scans are <see cref="ScanPageRequest.IsPaced"/>.</summary>
    public bool PacesScans { get; init; }

    public KeyspaceId Keyspace => router.Map.Keyspace;

    public KeyspaceRules Rules => router.Rules;

    /// <summary>Reads a record linearizably; null if there is none.</summary>
    public ValueTask<StoreRecord?> GetAsync(StoreKey key, CancellationToken cancellationToken) =>
        GetAsync(key, ReadConsistency.Linearizable, cancellationToken);

    public async ValueTask<StoreRecord?> GetAsync(StoreKey key, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var result = (await router.Service.ReadAsync(key, consistency, _context, cancellationToken)).Result;
        return result.Status is ReadStatus.Found or ReadStatus.NotFound ? result.Record : throw RecordFailures.Of(result.Status);
    }

    public async ValueTask<ScanReply> ScanPageAsync(ScanRequest scan, CancellationToken cancellationToken)
    {
        var page = await router.Service.ExecuteAsync(new ScanPageRequest(scan) { IsPaced = PacesScans }, _context, cancellationToken);
        return page.Status == ReadStatus.Found ? page : throw RecordFailures.Of(page.Status);
    }

    /// <summary>Lists the records whose keys have a prefix, linearizably and in key order.</summary>
    public IAsyncEnumerable<StoreRecord> ScanAsync(StoreKey prefix, CancellationToken cancellationToken) =>
        ScanAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, limit: ScanRequest.MaxLimit), cancellationToken);

    /// <summary>Lists all pages of a scan of the present.</summary>
    public async IAsyncEnumerable<StoreRecord> ScanAsync(ScanRequest scan, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await ScanPageAsync(scan, cancellationToken);
            foreach (var record in page.Records)
            {
                yield return record;
            }

            if (page.Next is not { } next)
            {
                yield break;
            }

            scan = new ScanRequest(scan.Namespace, scan.Prefix, next, scan.End, scan.Limit, scan.MaxBytes, scan.IncludeValues, scan.Consistency);
        }
    }

    /// <summary>Performs a transaction.</summary>
    /// <returns>A result with <see cref="WriteStatus.Applied"/>, <see cref="WriteStatus.PreconditionFailed"/> or <see cref="WriteStatus.NotFound"/>.</returns>
    /// <exception cref="StoreException">Any other status. Only with <see cref="ErrorCode.OutcomeUnknown"/> may the transaction take effect.</exception>
    public async ValueTask<WriteResult> WriteAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        var result = (await router.Service.WriteAsync(transaction, default, _context, cancellationToken)).Result;
        return result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed or WriteStatus.NotFound ? result : throw RecordFailures.Of(result.Status);
    }

    /// <summary>Performs a transaction, and returns false if a guard did not hold.</summary>
    /// <inheritdoc cref="WriteAsync" path="/exception"/>
    public async ValueTask<bool> TryWriteAsync(Transaction transaction, CancellationToken cancellationToken) =>
        (await WriteAsync(transaction, cancellationToken)).Status != WriteStatus.PreconditionFailed;
}
