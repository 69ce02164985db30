using System.Runtime.CompilerServices;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Requests;
using static OrleansStore.Etcd.Protocol.RangeRequest.Types;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Serves <c>Range</c>. Unlike a read in a transaction, it can return many pages, and can be served without a majority.</summary>
internal static class RangeHandler
{
    private const long MaxBytes = 256 * 1024 * 1024;

    private static readonly Comparer<ReadOnlyMemory<byte>> ByteOrder =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    public static ValueTask<RangeResponse> RangeAsync(EtcdCall call, RangeRequest request)
    {
        var consistency = request.Serializable ? ReadConsistency.Eventual : ReadConsistency.Linearizable;
        return request is { RangeEnd.IsEmpty: true, Key.Length: <= StoreLimits.MaxKeyBytes, Revision: <= 0, CountOnly: false } && IsPlain(request)
            ? ReadKeyAsync(call, request, consistency)
            : ReadRangeAsync(call, request, consistency);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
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
        var (range, query, isPlain) = (Translation.RangeOf(request.Key, request.RangeEnd), Steps.QueryOf(request), IsPlain(request));
        var limit = query.Limit is > 0 and < int.MaxValue ? (int)query.Limit : int.MaxValue;
        var read = new ReadRangeRequest(range)
        {
            Limit = query.CountOnly ? 0 : isPlain ? limit : int.MaxValue,
            At = query.AtRevision,
            IncludeValues = !query.KeysOnly || query.OrderBy == RangeOrder.Value,
            Consistency = consistency,
            MaxBytes = MaxBytes,
        };
        var reply = await call.ExecuteAsync(read);
        if (reply.Status != ReadStatus.Found)
        {
            throw EtcdErrors.Of(reply.Status);
        }

        // A client that asked for all records would take the first part for the whole.
        if (reply.More && read.Limit == int.MaxValue)
        {
            throw EtcdErrors.ResponseTooLarge($"a range has at most {MaxBytes} bytes. Read it in pages, with a limit and without sorting or filters");
        }

        IReadOnlyList<StoreRecord> records = isPlain ? reply.Records : [.. Sort(reply.Records.Where(record => Passes(record, query)), query)];
        return new RangeResponse
        {
            Header = call.Header(reply.CurrentRevision),
            Kvs = { records.Take(limit).Select(record => Translation.KeyValueOf(record, withValue: !query.KeysOnly)) },
            More = !query.CountOnly && (reply.More || records.Count > limit),
            Count = reply.Count,
        };
    }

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
