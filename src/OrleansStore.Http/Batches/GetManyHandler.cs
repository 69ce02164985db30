using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Work;

namespace OrleansStore.Http.Batches;

/// <summary>Reads many records, which need not be from one instant.</summary>
/// <remarks>
/// More than 64 linearizable gets become one query for each bucket. The batch first samples eight values at the nearest replicas, and asks only for twice as
/// many keys as are likely to fit into the response. If a shared query is refused, each key is tried on its own, so it keeps its own result.
/// </remarks>
internal sealed class GetManyHandler(BatchSteps steps, AnswerLease memory, ReadConsistency consistency)
{
    public static readonly string[] Parameters = [ConsistencyText.Parameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter];

    private const int MaxValueBytes = 1024 * 1024;

    // Every byte of every key may be escaped.
    private const int MaxBodyBytes = GetManyBody.MaxKeys * 4 * StoreLimits.MaxKeyBytes;

    private static readonly GetResultEntry Missing = new(Code: ProblemTypes.NotFound.Code);
    private static readonly GetResultEntry Skipped = new(Skipped: true);

    private readonly Lock _gate = new();
    private long _valueBytes;
    private long _heldBytes;

    public static async Task HandleAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery(Parameters);
        ReadLevel.TryRead(query[0], query[1], query[2], isNow: true, out var level, out var problem);
        ProblemException.ThrowIfAny(problem ?? RequestHeaders.RefuseEncodings(exchange));
        var body = await BodyReader.ReadAsync(exchange, Math.Min(MaxBodyBytes, exchange.Facade.Options.MaxJsonBodyBytes));
        ProblemException.ThrowIfAny(body.Problem);
        var keys = StrictBody.Read<GetManyBody>(body.Bytes).Keys;
        if (keys.Count is 0 or > GetManyBody.MaxKeys)
        {
            throw new MalformedJsonException($"The batch has {keys.Count} keys. Give from 1 to {GetManyBody.MaxKeys}.", "/keys");
        }

        exchange.Use(level);
        var steps = new BatchSteps(exchange, isWrite: false);
        var (handler, results) = (new GetManyHandler(steps, exchange.Answer, level.Consistency), new GetResultEntry[keys.Count]);
        if (keys.Count > FanOut.OwnWorkers && level.Consistency == ReadConsistency.Linearizable)
        {
            await handler.ReadByBucketAsync(keys, results);
        }

        await steps.ForEachAsync(keys.Count, async index => results[index] ??= await handler.ReadAsync(keys[index]));

        // The response is encoded at once and reserves its own memory, so a slow caller need not hold the values too.
        exchange.Answer.Release();
        var sending = Reply.LongJsonAsync(exchange, new GetManyAnswer(results));
        Array.Clear(results);
        await sending;
    }

    private static ScanEntry EntryOf(StoreRecord record) => new(
        record.Key, record.ModifyRevision, record.Value.Length, Texts.OfContentType(record.ContentType), record.Value.ToArray(), record.ExpiresAt,
        record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : null, record.Flags == 0 ? null : record.Flags);

    // If the request is refused, for example because of one forbidden key, the single reads find the result of each key.
    private async Task ReadByBucketAsync(IReadOnlyList<StoreKey> keys, GetResultEntry[] results)
    {
        var (reads, _) = await steps.ExecuteAsync(new GetManyRequest([.. keys], MaxValueBytes));
        foreach (var (index, read) in (reads ?? []).Index())
        {
            if (read is not null)
            {
                results[index] = ResultOf(read);
            }
        }
    }

    private async ValueTask<GetResultEntry> ReadAsync(StoreKey key)
    {
        if (Interlocked.Read(ref _valueBytes) >= MaxValueBytes)
        {
            return Skipped;
        }

        var (reply, problem) = await steps.ExecuteAsync(new GetRequest(key, consistency));
        return problem is null ? ResultOf(reply.Result) : ResultOf(problem);
    }

    private GetResultEntry ResultOf(ReadResult read)
    {
        if (read is { Status: ReadStatus.Found, Record: { } record })
        {
            // The first value is returned however large it is, so that repeating the skipped keys makes progress.
            var total = Interlocked.Add(ref _valueBytes, record.Value.Length);
            return total <= MaxValueBytes || total == record.Value.Length ? Hold(record) : Skipped;
        }

        return ResultOf(ProblemDetails.Of(read.Status, read.RetryAfter, consistency));
    }

    // A value stays in memory while the other keys are read. If there is no memory for it, the whole batch is refused, as its response would be.
    private GetResultEntry Hold(StoreRecord record)
    {
        lock (_gate)
        {
            memory.Cover(_heldBytes += record.Value.Length, mayRefuse: true);
        }

        return new GetResultEntry(EntryOf(record));
    }

    private static GetResultEntry ResultOf(Problem problem) =>
        problem.Type == ProblemTypes.NotFound ? Missing : new GetResultEntry(Code: problem.Type.Code, Detail: problem.Detail);
}
