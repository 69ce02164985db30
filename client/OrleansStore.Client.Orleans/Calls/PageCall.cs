using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Reads one page of a scan.</summary>
internal sealed class PageCall(IStoreRouter router, ScanRequest request, TimeSpan? maxStaleness = null) : GrainCall<ScanAnswer, ScanAnswer>
{
    /// <summary>The request for a page of a scan.</summary>
    public static ScanRequest Request(ScanOptions options, ReadOnlyMemory<byte> start) =>
        new(
            NamespaceId.Default,
            options.Prefix,
            start,
            options.End,
            options.PageSize,
            includeValues: options.IncludeValues,
            consistency: options.Consistency) { Moment = options.Moment };

    protected override ValueTask<RouterAnswer<ScanAnswer>> SendAsync(TimeSpan timeout)
    {
        // A silo of the first release would skip the unknown fields of a read of the past and return the present. It lacks the method with terms, so it fails.
        var terms = TermsOf(request.Consistency, maxStaleness) ?? (request.Moment.IsNow ? null : new ReadTerms { Consistency = request.Consistency });
        return terms is null ? router.ScanAsync(request, timeout) : router.ScanAsync(request, terms, timeout);
    }

    protected override Judgement<ScanAnswer> Judge(ScanAnswer answer, RouterAnswer<ScanAnswer> whole) => answer.Status switch
    {
        ReadStatus.Found => Judgement<ScanAnswer>.Decided(answer),
        ReadStatus.Compacted => Judgement<ScanAnswer>.Refused(
            ErrorCode.Compacted,
            request.Moment.Time is null
                ? $"The history reaches back to revision {answer.OldestRevision} only."
                : $"The history reaches back to {answer.OldestTime} only."),
        ReadStatus.NotReached => Judgement<ScanAnswer>.Refused(ErrorCode.BadRequest, "The revision is still to come."),
        ReadStatus.Throttled =>
            Judgement<ScanAnswer>.NotServed(ErrorCode.Throttled, "A bound was reached, or a transaction keeps a key locked.", answer.RetryAfter),
        _ => Judgement<ScanAnswer>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", answer.RetryAfter),
    };
}
