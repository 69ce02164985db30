using System.Collections.Immutable;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Fronts;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Serves a transaction whose records do not fit into the result of one command. It runs without them, and they are read at its revision.</summary>
/// <remarks>
/// etcd changes a key at most once in a transaction. So a step sees the revision before the transaction, without the ranges that earlier steps deleted, and
/// with the final records of the keys that earlier steps put.
/// </remarks>
internal sealed class LargeResults(EtcdCall call)
{
    private const int FirstAttemptBytes = 4 * 1024 * 1024;

    private readonly List<KeyRange> _deleted = [];
    private readonly List<PutRequest> _puts = [];

    // The ranges that were read before a write. They are used if no other write came between, and the history is then not needed.
    private readonly Dictionary<(RangeRequest Range, int Limit), RangeReply> _early = [];
    private long _bytes;
    private long _before;
    private long _reservedBytes;
    private long _neededBytes;

    private long MaxBytes => call.Front.Facade.Answers.LargestAnswerBytes;

    /// <param name="request">The transaction, which the caller is authorized for.</param>
    /// <param name="perform">Applies a transaction, and returns its response and whether it changed a key.</param>
    public async Task<TxnResponse> RunAsync(TxnRequest request, Func<TxnRequest, Task<(TxnResponse Response, bool HasChanged)>> perform)
    {
        _reservedBytes = Math.Min(FirstAttemptBytes, MaxBytes);
        await call.Exchange.ReserveAnswerAsync(_reservedBytes);
        if (StepsOf(request).Any(static step => step.RequestRange is null))
        {
            await ReadWithinBudgetAsync(() => RequireFitAsync(request.Failure));
            await ReadWithinBudgetAsync(() => RequireFitAsync(request.Success));
        }

        var (response, hasChanged) = await perform(WithoutRecords(request));
        _before = response.Header.Revision - (hasChanged ? 1 : 0);
        try
        {
            await ReadWithinBudgetAsync(async () =>
            {
                var filled = response.Clone();
                _bytes = 0;
                _deleted.Clear();
                _puts.Clear();
                await FillAsync(request, filled);
                response = filled;
            });
        }
        catch (Exception failure) when (hasChanged && failure is RpcException or StoreException)
        {
            // Clients take every other code to mean that nothing was changed.
            var reason = (failure as RpcException)?.Status.Detail ?? failure.Message;
            throw EtcdErrors.Of(StatusCode.DataLoss, $"etcdserver: the request was applied, but its records cannot be returned: {reason}");
        }

        call.Exchange.Answer.Resize(_bytes, mayRefuse: false);
        return response;
    }

    private static IEnumerable<RequestOp> StepsOf(TxnRequest txn) => StepsOf(txn.Success.Concat(txn.Failure));

    private static IEnumerable<RequestOp> StepsOf(IEnumerable<RequestOp> branch) =>
        branch.SelectMany(static step => step.RequestTxn is { } nested ? StepsOf(nested) : [step]);

    private static TxnRequest WithoutRecords(TxnRequest request)
    {
        var bare = request.Clone();
        foreach (var step in StepsOf(bare))
        {
            step.RequestRange?.CountOnly = true;
            step.RequestPut?.PrevKv = false;
            step.RequestDeleteRange?.PrevKv = false;
        }

        return bare;
    }

    /// <summary>Returns the read that finds the records of a step; null if it returns none.</summary>
    private static RangeRequest? ReadOf(RequestOp step) => step switch
    {
        { RequestRange: { CountOnly: false } range } => range,
        { RequestPut: { PrevKv: true } put } => new() { Key = put.Key },
        { RequestDeleteRange: { PrevKv: true } delete } => new() { Key = delete.Key, RangeEnd = delete.RangeEnd },
        _ => null,
    };

    /// <summary>Repeats reads with a larger reservation until they fit. No records are held during the wait, so readers cannot deadlock.</summary>
    private async Task ReadWithinBudgetAsync(Func<Task> read)
    {
        while (true)
        {
            try
            {
                await read();
                return;
            }
            catch (RpcException) when (_neededBytes > _reservedBytes)
            {
                _early.Clear();
                _reservedBytes = _neededBytes;
            }

            await call.Exchange.ReserveAnswerAsync(_reservedBytes);
        }
    }

    /// <summary>Requests a larger reservation, and returns the error that the caller gets if there can be none.</summary>
    private RpcException Outgrow(long expectedBytes)
    {
        _neededBytes = Math.Min(Math.Max(_reservedBytes + (_reservedBytes / 2), expectedBytes + (expectedBytes / 8)), MaxBytes);
        return RangeHandler.TooLarge(call);
    }

    /// <summary>Refuses a branch whose records are too large, while nothing has been changed.</summary>
    private async Task RequireFitAsync(IEnumerable<RequestOp> branch)
    {
        // The ranges may also return the values that the branch puts.
        _bytes = StepsOf(branch).Sum(static step => step.RequestPut?.CalculateSize() ?? 0);
        _early.Clear();
        foreach (var range in StepsOf(branch).Select(ReadOf).OfType<RangeRequest>())
        {
            var limit = RangeHandler.RecordsNeededFor(range);
            _early[(range, limit)] = await ReadAsync(range, limit, range.Revision);
        }
    }

    private async Task FillAsync(TxnRequest request, TxnResponse response)
    {
        foreach (var (step, result) in (response.Succeeded ? request.Success : request.Failure).Zip(response.Responses))
        {
            if (ReadOf(step) is { } range)
            {
                var records = RangeHandler.Select(range, await ReadAsSeenAsync(range), result.ResponseRange ?? new()).Kvs;
                result.ResponsePut?.PrevKv = records.FirstOrDefault();
                result.ResponseDeleteRange?.PrevKvs.Add(records);
            }

            switch (step)
            {
                case { RequestPut: { } put }:
                    _puts.Add(put);
                    break;
                case { RequestDeleteRange: { } delete }:
                    _deleted.Add(Translation.RangeOf(delete.Key, delete.RangeEnd));
                    break;
                case { RequestTxn: { } nested }:
                    await FillAsync(nested, result.ResponseTxn);
                    break;
            }
        }
    }

    private async Task<ImmutableArray<StoreRecord>> ReadAsSeenAsync(RangeRequest request)
    {
        var (range, limit) = (Translation.RangeOf(request.Key, request.RangeEnd), RangeHandler.RecordsNeededFor(request));
        if (request.Revision > 0)
        {
            return (await ReadAsync(request, limit, request.Revision)).Records;
        }

        var read = await ReadAsync(request, limit, _before);
        if (read.More && read.Records.Any(IsDeleted))
        {
            read = await ReadAsync(request, int.MaxValue, _before);
        }

        var records = read.Records.RemoveAll(IsDeleted);
        foreach (var put in _puts.Where(put => range.Contains(Translation.KeyOf(put.Key))))
        {
            var written = (await ReadAsync(new RangeRequest { Key = put.Key }, limit: 1, _before + 1)).Records;
            records = records.RemoveAll(record => record.Key.Bytes.Span.SequenceEqual(put.Key.Span)).AddRange(written);
        }

        return _puts.Count == 0 ? records : records.Sort(static (left, right) => left.Key.Bytes.Span.SequenceCompareTo(right.Key.Bytes.Span));
    }

    private bool IsDeleted(StoreRecord record) => _deleted.Exists(range => range.Contains(record.Key));

    private async Task<RangeReply> ReadAsync(RangeRequest range, int limit, long revision)
    {
        if (!_early.Remove((range, limit), out var reply) || Translation.NumberOf(reply.Revision) != revision)
        {
            var (dated, left) = (new RangeRequest(range) { Revision = revision }, _reservedBytes - _bytes);
            reply = left > 0 ? await RangeHandler.ReadAsync(call, dated, limit, left, ReadConsistency.Linearizable) : throw Outgrow(_bytes);
        }

        var (size, count) = (BudgetedReads.SizeOf(reply.Records), reply.Records.Length);
        _bytes += size;
        return reply.More && count < limit ? throw Outgrow(_bytes + (size / Math.Max(count, 1) * (Math.Min(reply.Count, limit) - count))) : reply;
    }
}
