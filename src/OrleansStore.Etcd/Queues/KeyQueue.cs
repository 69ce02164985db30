using System.Globalization;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.KeyValues;
using OrleansStore.Etcd.Leases;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Requests;
using static OrleansStore.Etcd.Protocol.Compare.Types;
using static OrleansStore.Etcd.Protocol.RangeRequest.Types;

namespace OrleansStore.Etcd.Queues;

/// <summary>The wait queue of a lock or an election: the keys <c>NAME/LEASE</c> in the order of their creation.</summary>
/// <remarks>
/// It does not use the store's own locks, because clients run the same recipe on the same keys themselves, and read them.
/// <para>Clients mix the lock service with their own implementation of the recipe. A waiter that gives up deletes its key unless that has become the first,
/// since its retry may already hold the lock.</para>
/// </remarks>
/// <param name="call">The call.</param>
/// <param name="name">The name of the lock or election.</param>
internal sealed class KeyQueue(EtcdCall call, ByteString name)
{
    private const long DefaultLeaseSeconds = 60;

    private static readonly TimeSpan WaitRound = TimeSpan.FromMinutes(10);

    // '0' is the byte after '/'.
    private readonly ByteString _start = Translation.BytesOf((byte[])[.. name.Span, (byte)'/']);
    private readonly ByteString _end = Translation.BytesOf((byte[])[.. name.Span, (byte)'0']);

    public KeyRange Range => Translation.RangeOf(_start, _end);

    /// <summary>Returns the comparison that holds while a key is the one that a revision created. Revision 0 stands for a missing key.</summary>
    public static Compare CreatedAt(ByteString key, long revision) => new() { Key = key, Target = CompareTarget.Create, CreateRevision = revision };

    /// <summary>Returns the transaction that deletes a key if it is the one that a revision created.</summary>
    public static TxnRequest Deletion(ByteString key, long revision) =>
        new() { Compare = { CreatedAt(key, revision) }, Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } } } };

    /// <summary>Performs a transaction. etcd's lock and election services report a missing lease with the code 2.</summary>
    public static async ValueTask<TxnResponse> TxnAsync(EtcdCall call, TxnRequest request)
    {
        try
        {
            return await KeyValueHandler.TxnAsync(call, request);
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.NotFound)
        {
            throw EtcdErrors.Of(StatusCode.Unknown, error.Status.Detail);
        }
    }

    /// <summary>Returns the request for the first key of the queue.</summary>
    public RangeRequest First() => new() { Key = _start, RangeEnd = _end, SortTarget = SortTarget.Create, SortOrder = SortOrder.Ascend, Limit = 1 };

    /// <summary>Enters the queue, unless the lease is in it already.</summary>
    /// <param name="lease">The lease; 0 to have one granted.</param>
    /// <param name="value">The value of a new key.</param>
    /// <returns>The key in the queue, whether it is the first, and the header of the transaction.</returns>
    public async Task<(KeyValue Entry, bool IsFirst, ResponseHeader Header)> EnterAsync(long lease, ByteString value)
    {
        lease = lease != 0 ? lease : (await LeaseHandler.GrantAsync(call, new LeaseGrantRequest { TTL = DefaultLeaseSeconds })).ID;
        var digits = Int128.Abs(lease).ToString("x", CultureInfo.InvariantCulture);
        var key = Translation.BytesOf((byte[])[.. _start.Span, .. Encoding.ASCII.GetBytes(lease < 0 ? $"-{digits}" : digits)]);
        var read = new RequestOp { RequestRange = new RangeRequest { Key = key } };
        var first = new RequestOp { RequestRange = new RangeRequest(First()) { KeysOnly = true } };
        var put = new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } };

        // The caller may leave at any time. The key can be removed then only if this outcome is known.
        var response = await TxnAsync(call.Detach(), new() { Compare = { CreatedAt(key, 0) }, Success = { put, read, first }, Failure = { read, first } });
        return (response.Responses[^2].ResponseRange.Kvs[0], response.Responses[^1].ResponseRange.Kvs[0].Key == key, response.Header);
    }

    /// <summary>Waits until a key is the first of the queue. If the wait fails, it takes the key out of the queue.</summary>
    /// <returns>The header of the read that found it first.</returns>
    public async Task<ResponseHeader> AwaitTurnAsync(KeyValue entry)
    {
        try
        {
            return await WaitAsync(entry);
        }
        catch (Exception failure) when (failure is OperationCanceledException or RpcException or StoreException)
        {
            await LeaveAsync(entry);
            throw;
        }
    }

    private async Task<ResponseHeader> WaitAsync(KeyValue entry)
    {
        var before = new RangeRequest(First()) { SortOrder = SortOrder.Descend, MaxCreateRevision = entry.CreateRevision - 1, KeysOnly = true };
        var look = new TxnRequest { Compare = { CreatedAt(entry.Key, entry.CreateRevision) }, Success = { new RequestOp { RequestRange = before } } };
        while (true)
        {
            var response = await TxnAsync(call, look);
            if (!response.Succeeded)
            {
                throw EtcdErrors.Of(StatusCode.Unknown, "mutex: session is expired");
            }

            if (response.Responses[0].ResponseRange.Kvs is not [var predecessor])
            {
                return response.Header;
            }

            // Watching only the predecessor and the own key wakes one waiter for each release.
            var change = new WaitForChangeRequest(
                [KeyRange.Of(Translation.KeyOf(predecessor.Key)), KeyRange.Of(Translation.KeyOf(entry.Key))],
                Translation.RevisionOf(response.Header.Revision),
                WaitRound);
            if (await call.ExecuteAsync(change) == ChangeWait.Unavailable)
            {
                throw call.Interruption();
            }
        }
    }

    private async Task LeaveAsync(KeyValue entry)
    {
        // A retry through another datacenter finds the same key. If the key is the first, that retry may already hold the lock.
        var isFirst = new Compare(CreatedAt(_start, entry.CreateRevision - 1)) { RangeEnd = _end, Result = CompareResult.Greater };
        var delete = Deletion(entry.Key, entry.CreateRevision);
        await TxnAsync(call.Detach(), new TxnRequest { Compare = { isFirst }, Failure = { new RequestOp { RequestTxn = delete } } });
    }
}
