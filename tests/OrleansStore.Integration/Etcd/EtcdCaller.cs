using System.Diagnostics;
using System.Net.Sockets;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using OrleansStore.Verification.Histories;

namespace OrleansStore.Integration.Etcd;

/// <summary>Reads, puts, deletes and swaps a few keys, and records each call as the equivalent operation of the store. It never repeats a write.</summary>
internal sealed class EtcdCaller(int number, GrpcChannel[] endpoints, History history, Stopwatch clock)
{
    public static readonly ByteString Prefix = ByteString.CopyFromUtf8("k/");
    public static readonly ByteString PrefixEnd = ByteString.CopyFromUtf8("k0");

    private const int Keys = 6;

    private readonly SplitMix64 _random = new((ulong)number);
    private readonly long[] _seenRevisions = new long[Keys];
    private int _values;
    private int _writes;

    public static DateTime Deadline => DateTime.UtcNow.AddSeconds(10);

    /// <summary>The number of writes that were acknowledged as applied.</summary>
    public int Writes => Volatile.Read(ref _writes);

    /// <summary>Whether an error is one that a killed process or a missing leader causes. A reset connection is reported as internal.</summary>
    public static bool IsOutage(RpcException error) =>
        error.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.ResourceExhausted || error.Status.DebugException is not null;

    public async Task RunAsync(CancellationToken stop)
    {
        for (var endpoint = number; !stop.IsCancellationRequested; endpoint += _random.Next(20) == 0 ? 1 : 0)
        {
            var (client, key) = (new KV.KVClient(endpoints[endpoint % endpoints.Length]), _random.Next(Keys));
            try
            {
                await (_random.Next(3) == 0 ? ReadAsync(client, key) : WriteAsync(client, key));
            }
            catch (RpcException e) when (IsOutage(e))
            {
                endpoint++;
            }

            // The pause bounds the length of the history.
            await Task.Delay(_random.Next(10), CancellationToken.None);
        }
    }

    private async Task ReadAsync(KV.KVClient client, int index)
    {
        var key = StoreKey.FromText($"k/{index}");
        var operation = history.BeginRead(number, key, clock.Elapsed);
        var response = await client.RangeAsync(new() { Key = ByteString.CopyFrom(key.Bytes.Span) }, deadline: Deadline);
        var record = response.Kvs is not [var found] ? null : new StoreRecord
        {
            Key = key,
            Value = found.Value.Memory,
            ValueBytes = found.Value.Length,
            CreateRevision = new Revision((ulong)found.CreateRevision),
            ModifyRevision = new Revision((ulong)found.ModRevision),
            Version = (ulong)found.Version,
        };
        var result = new ReadResult(record is null ? ReadStatus.NotFound : ReadStatus.Found, record, RevisionOf(response.Header), LogIndex.None);
        history.EndRead(operation, result, clock.Elapsed);
        _seenRevisions[index] = (long)(record?.ModifyRevision.Value ?? 0);
    }

    private async Task WriteAsync(KV.KVClient client, int index)
    {
        var (key, seen, kind) = (StoreKey.FromText($"k/{index}"), _seenRevisions[index], _random.Next(6));
        var put = new PutRequest { Key = ByteString.CopyFrom(key.Bytes.Span), Value = ByteString.CopyFromUtf8($"{number}-{++_values}"), PrevKv = true };
        var transaction = kind == 0 ? Transaction.Of(Operation.Delete(key))
            : kind < 3 ? Transaction.Of(Operation.Put(key, put.Value.Memory))
            : Transaction.Of(Operation.Put(key, put.Value.Memory), seen == 0 ? Guard.NotExists(key) : Guard.RevisionIn(key, new Revision((ulong)seen)));
        var operation = history.BeginWrite(number, transaction, clock.Elapsed);
        try
        {
            var result = kind == 0 ? ResultOf(await client.DeleteRangeAsync(new() { Key = put.Key }, deadline: Deadline))
                : kind < 3 ? ResultOf(await client.PutAsync(put, deadline: Deadline))
                : await SwapAsync(client, put, seen);
            history.EndWrite(operation, result, clock.Elapsed);
            if (result.Status == WriteStatus.Applied)
            {
                _seenRevisions[index] = kind == 0 ? 0 : (long)result.Revision.Value;
                Interlocked.Increment(ref _writes);
            }
        }
        catch (RpcException e) when (WasNotProposed(e))
        {
            history.EndWrite(operation, new WriteResult(WriteStatus.Unavailable, Revision.None), clock.Elapsed);
            throw;
        }
    }

    private static async Task<WriteResult> SwapAsync(KV.KVClient client, PutRequest put, long seen)
    {
        var compare = new Compare { Key = put.Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = seen };
        var response = await client.TxnAsync(new() { Compare = { compare }, Success = { new RequestOp { RequestPut = put } } }, deadline: Deadline);
        return response.Succeeded
            ? ResultOf(response.Responses[0].ResponsePut) with { Revision = RevisionOf(response.Header) }
            : new WriteResult(WriteStatus.PreconditionFailed, RevisionOf(response.Header)) { FailedGuard = 0 };
    }

    // Clients write again after the code Unavailable from a server, so the checks hold the store to it. Other errors leave the outcome unknown.
    private static bool WasNotProposed(RpcException error) => error.Status.DebugException is null
        ? error.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted
        : error.Status.DebugException.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    private static WriteResult ResultOf(PutResponse put) =>
        new(WriteStatus.Applied, RevisionOf(put.Header)) { Operations = [put.PrevKv is null ? OperationOutcome.Created : OperationOutcome.Replaced] };

    private static WriteResult ResultOf(DeleteRangeResponse deletion) => deletion.Deleted == 0
        ? new(WriteStatus.NotFound, RevisionOf(deletion.Header)) { Operations = [OperationOutcome.Missing] }
        : new(WriteStatus.Applied, RevisionOf(deletion.Header)) { Operations = [OperationOutcome.Deleted] };

    private static Revision RevisionOf(ResponseHeader header) => new((ulong)header.Revision);
}
