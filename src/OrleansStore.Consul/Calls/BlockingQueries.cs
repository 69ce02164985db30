using System.Collections.Immutable;
using OrleansStore.Discovery.Model;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Problems;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Consul.Calls;

/// <summary>Reads that first wait for a change if the request has an <c>index</c>. Each sets the index of the response.</summary>
/// <remarks>
/// A query waits for its own keys or service alone, and holds no admission slot meanwhile.
/// <para>If the history does not reach back to the client's index, a query for a tree or a missing key answers at once. An index above the current revision
/// comes from another store, and the lower index of the next change makes the client start over. One write can wake thousands of queries, so only a limited
/// number read again at a time, instead of competing for admission.</para>
/// </remarks>
internal static class BlockingQueries
{
    /// <summary>Reads one record. The index is its revision, or that of the read if it does not exist.</summary>
    public static async ValueTask<StoreRecord?> ReadKeyAsync(this ConsulCall call, StoreKey key, bool isRenewal = false)
    {
        var (index, request) = (call.Query.Index, new GetRequest(key, call.Query.Consistency) { IsRenewal = isRenewal });
        var read = Served((await call.ExecuteAsync(request, isWrite: false)).Result);
        if (index != Revision.None && !(read.Record?.ModifyRevision > index))
        {
            // An existing record proves that nothing changed up to the read, however old the index is. Only the history knows of a deletion.
            var start = StartOfWait(call, read.Revision);
            await WaitAsync(call, KeyRange.Of(key), read.Record is not null && read.Revision > start ? read.Revision : start);
            read = Served((await ReadAgainAsync(call, request)).Result);
        }

        call.SetIndex((read.Record?.ModifyRevision ?? read.Revision).Value);
        return read.Record;
    }

    /// <summary>Reads all readable records of a range at one revision, which is the index.</summary>
    public static async ValueTask<ImmutableArray<StoreRecord>> ReadRangeAsync(this ConsulCall call, KeyRange range, bool includeValues)
    {
        var (consistency, maxBytes) = (call.Query.Consistency, call.Exchange.Facade.Answers.LargestAnswerBytes);
        if (call.Query.Index != Revision.None)
        {
            var probe = new ReadRangeRequest((await call.NarrowAsync(range))[0]) { Limit = 0, Consistency = consistency };
            var now = Served(await call.ExecuteAsync(probe, isWrite: false));
            await WaitAsync(call, range, StartOfWait(call, now.Revision), skipsUnreadable: range.Namespace == NamespaceId.Default);
        }

        var read = await BudgetedReads.ReadRangeAsync(call.Exchange, int.MaxValue, bytes => ReadPartsAsync(call, range, includeValues, bytes));
        call.SetIndex(read.Revision.Value);
        return read.More ? throw ConsulException.Failed($"The {read.Count} records have more than {maxBytes} bytes. Read a longer prefix.") : read.Records;
    }

    /// <summary>Queries the registry, which does the waiting itself.</summary>
    public static async Task<T> ReadRegistryAsync<T>(
        this ConsulCall call, Func<RegistryQuery, RequestContext, CancellationToken, Task<RegistryAnswer<T>>> read)
    {
        var (query, index) = (new RegistryQuery { AllowStale = call.Query.Consistency == ReadConsistency.Eventual }, call.Query.Index.Value);
        var answer = index == 0 ? null : await WaitAsync(
            call, token => read(query with { AfterIndex = index, Wait = call.Query.Wait }, call.Context, token), answer => answer.Index > index);
        answer ??= await read(query, call.Enter(isWrite: false), call.Aborted);
        call.SetIndex(answer.Index);
        return answer.Value;
    }

    // Joins the readable parts at the revision of the first. Once the memory is used up, the remaining parts are only counted.
    private static async ValueTask<RangeReply> ReadPartsAsync(ConsulCall call, KeyRange range, bool includeValues, long bytes)
    {
        var joined = new RangeReply(ReadStatus.Found, []);
        foreach (var part in await call.NarrowAsync(range))
        {
            var request = new ReadRangeRequest(part)
            {
                IncludeValues = includeValues,
                Consistency = call.Query.Consistency,
                At = joined.Revision,
                Limit = bytes > 0 ? int.MaxValue : 0,
                MaxMemoryBytes = Math.Max(1, bytes),
            };
            var read = Served(await (call.Query.Index == Revision.None ? call.ExecuteAsync(request, isWrite: false) : ReadAgainAsync(call, request)));
            joined = read with { Records = joined.Records.AddRange(read.Records), Count = joined.Count + read.Count };
            bytes -= BudgetedReads.SizeOf(read.Records);
        }

        return joined;
    }

    // An index ahead of the leader comes from another store, and must not hide the changes of this one. A replica may simply lag.
    private static Revision StartOfWait(ConsulCall call, Revision read) =>
        call.Query.Consistency == ReadConsistency.Linearizable && read < call.Query.Index ? read : call.Query.Index;

    // Every result of the wait leads to a read, which fails by itself if the store is unavailable.
    private static async Task WaitAsync(ConsulCall call, KeyRange range, Revision after, bool skipsUnreadable = false)
    {
        var (store, request) = (await call.OpenAsync(), new WaitForChangeRequest([range], after, call.Query.Wait) { SkipsUnreadable = skipsUnreadable });
        await WaitAsync(call, token => store.ExecuteAsync(request, call.Context, token).AsTask(), IsChange);

        static bool IsChange(ChangeWait end) => end is ChangeWait.Changed or ChangeWait.Unknown;
    }

    /// <returns>The default value if the server is stopping.</returns>
    private static async Task<T?> WaitAsync<T>(ConsulCall call, Func<CancellationToken, Task<T>> wait, Func<T, bool> isChange)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, call.Front.Stopping);
        var isWoken = false;
        call.Exchange.Leave();
        call.Front.Metrics.BeginWait();
        try
        {
            var result = await wait(ending.Token);
            isWoken = isChange(result);
            return result;
        }
        catch (OperationCanceledException) when (call.Front.Stopping.IsCancellationRequested)
        {
            return default;
        }
        finally
        {
            call.Front.Metrics.EndWait(isWoken);
        }
    }

    // One write can wake more queries than the store admits at once. They were admitted before, so they queue instead of failing.
    private static async ValueTask<T> ReadAgainAsync<T>(ConsulCall call, StoreRequest<T> request)
    {
        await call.Front.Rereads.WaitAsync(call.Aborted);
        try
        {
            return await (await call.OpenAsync()).ExecuteAsync(request, call.Context, call.Aborted);
        }
        finally
        {
            call.Front.Rereads.Release();
        }
    }

    private static ReadResult Served(ReadResult read) =>
        read.Status is ReadStatus.Found or ReadStatus.NotFound ? read : throw new ProblemException(ProblemDetails.Of(read.Status, read.RetryAfter));

    private static RangeReply Served(RangeReply read) =>
        read.Status == ReadStatus.Found ? read : throw new ProblemException(ProblemDetails.Of(read.Status, read.RetryAfter));
}
