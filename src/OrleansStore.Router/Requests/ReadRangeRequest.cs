using System.Collections.Immutable;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Requests;

/// <summary>Reads and counts a range of keys that share a bucket. It joins as many pages as it needs, all of one revision.</summary>
internal sealed class ReadRangeRequest(KeyRange range) : DataRequest<RangeReply>
{
    /// <summary>The memory of the objects that describe one record to a front and in its response.</summary>
    public const int RecordOverheadBytes = 256;

    private const int MaxAttempts = 3;

    /// <summary>The maximum number of records; 0 to get only the count and the revisions.</summary>
    public int Limit { get; init; } = int.MaxValue;

    /// <summary>The reply ends with the record that brings it to this many bytes of keys, content types and returned values.</summary>
    public long MaxBytes { get; init; } = 1 << 30;

    /// <summary>The reply ends with the page that brings the sum of <see cref="MemoryOf"/> to this.</summary>
    public long MaxMemoryBytes { get; init; } = long.MaxValue;

    /// <summary>The revision to read at; <see cref="Revision.None"/> for the current one.</summary>
    public Revision At { get; init; }

    public bool IncludeValues { get; init; } = true;

    /// <summary>Any level except <see cref="ReadConsistency.Uncommitted"/>, which has no revisions.</summary>
    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    public override string OperationName => "scan";

    protected override (WorkKind Kind, int Cost) Work => (range.IsOneKey || Limit == 1 ? WorkKind.Read : WorkKind.Range, 1);

    public static long MemoryOf(StoreRecord record) => RecordOverheadBytes + record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length;

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(Limit);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxBytes);
        if (Consistency is not (ReadConsistency.Linearizable or ReadConsistency.Bounded or ReadConsistency.Eventual))
        {
            throw new ArgumentOutOfRangeException(null, Consistency, "A range is read linearizably, with bounded staleness or eventually.");
        }

        await base.ValidateAsync(router, context, cancellationToken);
        router.Watches.RequireRevisions(range);
    }

    public override void RequireAccess(AccessCheck access) => access.At(Consistency).Records(range.IsOneKey ? StoreAction.Read : StoreAction.Scan, range);

    public override async ValueTask<RangeReply> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var started = router.Now;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            // A read of the present starts again if its revision is compacted between two pages.
            var reply = await JoinPagesAsync(ReadAsync);
            if (reply.Status != ReadStatus.Compacted || At != Revision.None)
            {
                return reply;
            }
        }

        return Throttled(router);

        async ValueTask<ScanReply> ReadAsync(ScanRequest scan)
        {
            // A nearby replica may lag. Only the leader can tell that a revision is in the future.
            var page = await router.Scanner.ScanAsync(scan, context.After(router.Now - started), cancellationToken);
            return page.Status == ReadStatus.NotReached && scan.Consistency != ReadConsistency.Linearizable
                ? await ReadAsync(scan.At(ReadConsistency.Linearizable))
                : page;
        }
    }

    public override string StatusOf(RangeReply result) => result.Status.ToString();

    public override int ReadBytesOf(RangeReply result) => range.IsOneKey && result.Records is [var only] ? only.Value.Length : 0;

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(range.Namespace, Consistency == ReadConsistency.Linearizable);

    protected override RangeReply Throttled(KeyspaceRouter router) => new(ReadStatus.Throttled, []) { RetryAfter = router.Options.ThrottleDelay };

    private static RangeReply ToReply(ScanReply page, ImmutableArray<StoreRecord> records) => new(page.Status, records)
    {
        Count = page.Totals?.Count ?? 0,
        Revision = page.Revision,
        CurrentRevision = page.Totals?.Current ?? Revision.None,
        OldestRevision = page.Totals?.OldestRead ?? Revision.None,
        RetryAfter = page.RetryAfter,
    };

    private async ValueTask<RangeReply> JoinPagesAsync(Func<ScanRequest, ValueTask<ScanReply>> readAsync)
    {
        var first = await readAsync(PageFrom(range.Start, At, Limit, Math.Min(MaxBytes, MaxMemoryBytes)));
        if (first.Next is null || first.Records.Length >= Limit)
        {
            return ToReply(first, Limit == 0 ? [] : first.Records);
        }

        var (records, bytes) = (ImmutableArray.CreateBuilder<StoreRecord>(), 0L);
        for (var page = first; ;)
        {
            if (page.Status != ReadStatus.Found)
            {
                return ToReply(page, []);
            }

            records.AddRange(page.Records);
            bytes += page.Records.Sum(record => PageMerge.SizeOf(record, IncludeValues));
            var left = Math.Min(MaxBytes, MaxMemoryBytes - ((long)records.Count * RecordOverheadBytes)) - bytes;
            if (page.Next is not { } next || records.Count == Limit || left <= 0)
            {
                return ToReply(first, records.DrainToImmutable());
            }

            page = await readAsync(PageFrom(next, first.Revision, Limit - records.Count, left));
        }
    }

    private ScanRequest PageFrom(ReadOnlyMemory<byte> start, Revision revision, int limit, long bytes) => new(
        range.Namespace, range.CommonPrefix, start, range.End, Math.Clamp(limit, 1, ScanRequest.MaxLimit), (int)Math.Min(bytes, ScanRequest.MaxPageBytes),
        IncludeValues && limit > 0, Consistency)
    {
        Moment = revision == Revision.None ? default : ReadMoment.At(revision),
        IncludeTotals = true,
    };
}
