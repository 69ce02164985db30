using System.Runtime.CompilerServices;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Fronts;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Scans;
using static OrleansStore.Etcd.Protocol.RangeRequest.Types;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Serves <c>Range</c>. Unlike a read in a transaction, it can be served without a majority.</summary>
internal static class RangeHandler
{
    private static readonly Comparer<ReadOnlyMemory<byte>> ByteOrder =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public static async ValueTask<RangeResponse> RangeAsync(EtcdCall call, RangeRequest request)
    {
        var consistency = request.Serializable ? await OwnWrites.Of(call).ChooseConsistencyAsync(call) : ReadConsistency.Linearizable;
        return request is { RangeEnd.IsEmpty: true, Key.Length: <= StoreLimits.MaxKeyBytes, Revision: <= 0, CountOnly: false } && IsPlain(request)
            ? await ReadKeyAsync(call, request, consistency)
            : await ReadRangeAsync(call, request, consistency);
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private static async ValueTask<RangeResponse> ReadKeyAsync(EtcdCall call, RangeRequest request, ReadConsistency consistency)
    {
        var result = (await call.ExecuteAsync(new GetRequest(Translation.KeyOf(request.Key), consistency))).Result;
        var response = result.Status is ReadStatus.Found or ReadStatus.NotFound
            ? new RangeResponse { Header = call.Header(result.Revision) }
            : throw EtcdErrors.Of(result.Status);
        if (result.Record is { } record)
        {
            response.Kvs.Add(Translation.KeyValueOf(record, withValue: !request.KeysOnly));
            response.Count = 1;
        }

        return response;
    }

    private static async ValueTask<RangeResponse> ReadRangeAsync(EtcdCall call, RangeRequest request, ReadConsistency consistency)
    {
        var limit = RecordsNeededFor(request);
        var reply = await BudgetedReads.ReadRangeAsync(call.Exchange, limit, bytes => ReadAsync(call, request, limit, bytes, consistency));

        // A client that asked for all records would take the first part for the whole.
        return reply.More && limit == int.MaxValue
            ? throw TooLarge(call)
            : Select(request, reply.Records, new RangeResponse { Header = call.Header(reply.CurrentRevision), Count = reply.Count });
    }

    public static RpcException TooLarge(EtcdCall call) => EtcdErrors.ResponseTooLarge(
        $"its records may take {call.Front.Facade.Answers.LargestAnswerBytes} bytes of memory. Read them in pages, with a limit and no sorting or filters");

    /// <summary>Returns how many records from the start of the range decide the response.</summary>
    public static int RecordsNeededFor(RangeRequest request) => request.CountOnly ? 0 : IsPlain(request) ? LimitOf(request) : int.MaxValue;

    /// <summary>Reads the first records of the range, unfiltered and in key order. The caller has reserved the memory.</summary>
    public static async ValueTask<RangeReply> ReadAsync(EtcdCall call, RangeRequest request, int limit, long memoryBytes, ReadConsistency consistency)
    {
        var (range, query) = (Translation.RangeOf(request.Key, request.RangeEnd), Steps.QueryOf(request));
        var reply = await call.ExecuteAsync(new ReadRangeRequest(range)
        {
            Limit = limit,
            At = query.AtRevision,
            IncludeValues = !query.KeysOnly || query.OrderBy == RangeOrder.Value,
            Consistency = consistency,
            MaxMemoryBytes = memoryBytes,
        });
        return reply.Status == ReadStatus.Found ? reply : throw EtcdErrors.Of(reply.Status);
    }

    /// <summary>Filters, sorts and limits records, and adds them to a response that has the count of the range.</summary>
    public static RangeResponse Select(RangeRequest request, IReadOnlyList<StoreRecord> read, RangeResponse response)
    {
        var (query, limit) = (Steps.QueryOf(request), LimitOf(request));
        var records = IsPlain(request) ? read : [.. Sort(read.Where(record => Passes(record, query)), query)];
        response.Kvs.Add(records.Take(limit).Select(record => Translation.KeyValueOf(record, withValue: !query.KeysOnly)));
        response.More = !query.CountOnly && (read.Count < response.Count || records.Count > limit);
        return response;
    }

    private static int LimitOf(RangeRequest request) => request.Limit is > 0 and < int.MaxValue ? (int)request.Limit : int.MaxValue;

    /// <summary>Whether the request takes the records as the store returns them: unfiltered and in key order.</summary>
    private static bool IsPlain(RangeRequest request) =>
        request is { SortTarget: SortTarget.Key, SortOrder: SortOrder.None or SortOrder.Ascend }
            and { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0 };

    private static bool Passes(StoreRecord record, RangeQuery query) =>
        IsWithin(record.CreateRevision, query.MinCreateRevision, query.MaxCreateRevision)
        && IsWithin(record.ModifyRevision, query.MinModifyRevision, query.MaxModifyRevision);

    private static bool IsWithin(Revision revision, long min, long max) =>
        Translation.NumberOf(revision) is var number && number >= min && (max == 0 || number <= max);

    private static IEnumerable<StoreRecord> Sort(IEnumerable<StoreRecord> records, RangeQuery query)
    {
        return query.OrderBy switch
        {
            RangeOrder.Version => By(static record => record.Version),
            RangeOrder.CreateRevision => By(static record => record.CreateRevision),
            RangeOrder.ModifyRevision => By(static record => record.ModifyRevision),
            RangeOrder.Value => By(static record => record.Value, ByteOrder),
            _ => query.Descending ? records.Reverse() : records,
        };

        IEnumerable<StoreRecord> By<T>(Func<StoreRecord, T> field, IComparer<T>? order = null) =>
            query.Descending ? records.OrderByDescending(field, order) : records.OrderBy(field, order);
    }
}
