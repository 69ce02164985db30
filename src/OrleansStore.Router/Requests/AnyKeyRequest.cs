using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Requests;

/// <summary>Finds out whether a range has a key or file that the caller may read. A front asks this about the other meaning of an ambiguous request.</summary>
/// <remarks>The caller did not ask for the range, so a missing right is not refused or audited. The result is Found, NotFound, or why a read failed.</remarks>
/// <param name="range">Keys of the default namespace, or paths of files.</param>
/// <param name="time">Measures the time that the steps take.</param>
internal sealed class AnyKeyRequest(KeyRange range, TimeProvider time) : CompositeRequest<ReadStatus>
{
    private KeyspaceRights? _rights;

    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    public ReadMoment Moment { get; init; }

    /// <summary>Whether every caller that may enter the keyspace may know the answer for the whole range.</summary>
    public bool IsPublic { get; init; }

    public override string AuditName => "scan";

    public override void RequireAccess(AccessCheck access)
    {
        access.At(Consistency).InKeyspace();
        if (!IsPublic)
        {
            _rights = access.Limits;
        }
    }

    public override async ValueTask<ReadStatus> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        foreach (var part in _rights?.ReadablePartsOf(range) ?? (range.IsEmpty ? [] : [range]))
        {
            for (ReadOnlyMemory<byte>? next = part.Start; next is { } start;)
            {
                var scan = new ScanRequest(part.Namespace, part.CommonPrefix, start, part.End, limit: 1, includeValues: false, consistency: Consistency);
                var page = await store.ScanAsync(scan.WithMoment(Moment), context.After(time.GetElapsedTime(started)), cancellationToken);
                if (page.Status != ReadStatus.Found || !page.Records.IsEmpty)
                {
                    return page.Status;
                }

                next = page.Next;
            }
        }

        return ReadStatus.NotFound;
    }
}
