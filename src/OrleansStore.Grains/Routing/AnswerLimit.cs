using Orleans.Serialization.Invocation;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Files;

namespace OrleansStore.Grains.Routing;

/// <summary>Replaces a large response with one that asks for a retry, while its cluster client has too many that are not sent yet.</summary>
/// <remarks>A response counts as sent once it is serialized, so the gateway's connections must have bounded buffers.</remarks>
internal sealed class AnswerLimit(CallMemory memory) : IIncomingGrainCallFilter
{
    private const string Reason = "The client has too many large responses that it has not read yet. Make fewer concurrent calls.";

    // The memory of an item of a list, without its texts and values.
    private const int ItemBytes = 256;

    private static readonly ReadResult NoRead = new(ReadStatus.Throttled, null, Revision.None, LogIndex.None);
    private static readonly ScanAnswer NoPage = new() { Status = ReadStatus.Throttled };

    // The write has been applied. A retry with the same id returns its result.
    private static readonly WriteResult NoResult = new(WriteStatus.OutcomeUnknown, Revision.None);

    private readonly ClientBacklogs _backlogs = new(() => memory.Plan.ResponseBytes);

    public Task Invoke(IIncomingGrainCallContext context) =>
        context.Grain is RouterGrain or DownloadGrain && ClusterClientGate.IsFromClusterClient(context)
            ? LimitAsync(context)
            : context.Invoke();

    private static long SizeOf(FileMessage file) =>
        ItemBytes + (sizeof(char) * (file.Path.Length + file.Description.Metadata.Sum(static pair => pair.Key.Length + pair.Value.Length)));

    private async Task LimitAsync(IIncomingGrainCallContext context)
    {
        await context.Invoke();
        switch (context.Result)
        {
            case RouterAnswer<ReadResult> { Result.Record: { } record } answer:
                Limit(context, answer, record.Value.Length, NoRead);
                break;
            case RouterAnswer<ReadResult?[]> { Result: { } reads } answer:
                Limit(context, answer, reads.Sum(static read => read?.Record is { } record ? record.Key.Bytes.Length + record.Value.Length : 0));
                break;
            case RouterAnswer<ScanAnswer> { Result: { } page } answer:
                Limit(context, answer, ReplySize.Of(page.Records), NoPage);
                break;
            case RouterAnswer<WriteResult> { Result: { } result } answer:
                Limit(context, answer, ReplySize.Of(result), NoResult, ErrorCode.OutcomeUnknown);
                break;
            case RouterAnswer<IndexPageMessage> { Result: { } page } answer:
                Limit(context, answer, ReplySize.Of(page.Documents));
                break;
            case RouterAnswer<FileContent> { Result: { } content } answer:
                Limit(context, answer, FileBatches.LengthOf(content.Pieces));
                break;
            case RouterAnswer<FileListPage> { Result: { } page } answer:
                Limit(context, answer, page.Items.Sum(SizeOf) + page.Prefixes.Sum(static prefix => sizeof(char) * prefix.Length));
                break;
            case RouterAnswer<ListingPage<LockSummary>> { Result: { } page } answer:
                Limit(context, answer, page.Items.Sum(static each => ItemBytes + each.Name.Bytes.Length + each.Value.Length));
                break;
        }
    }

    private void Limit<T>(IIncomingGrainCallContext context, RouterAnswer<T> answer, long bytes, T? withheld = null, ErrorCode code = ErrorCode.Throttled)
        where T : class
    {
        if (bytes <= ReplySize.FreeBytes)
        {
            return;
        }

        if (!_backlogs.TryAdd(context.SourceId.GetValueOrDefault(), bytes, out var onSent))
        {
            answer = new() { Result = withheld, Bucket = answer.Bucket, RequestId = answer.RequestId, TransientError = code, Detail = Reason };
            context.Response = Response.FromResult(answer);
        }

        answer.OnSent = onSent;
    }
}
