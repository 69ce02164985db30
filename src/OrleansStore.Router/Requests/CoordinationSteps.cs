using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Requests;

/// <summary>The reads and writes of system records from which the requests for locks and leases are made.</summary>
internal static class CoordinationSteps
{
    /// <summary>Returns 16 bytes that are the same for all attempts of one user's request with an id, and random otherwise.</summary>
    public static byte[] BitsOf(RequestId id, ClaimsPrincipal principal) => id.Form == RequestIdForm.None
        ? RandomNumberGenerator.GetBytes(16)
        : SHA256.HashData(Encoding.ASCII.GetBytes(RequestScope.Of(principal).Apply(id).ToString()))[..16];

    /// <summary>Reads a system record linearizably, and decodes it. The status is <paramref name="missing"/> if it does not exist.</summary>
    public static async ValueTask<CoordinationReply<T>> ReadAsync<T>(
        IStoreService store, StoreKey key, Func<StoreRecord, T> decode, CoordinationStatus missing, RequestContext context, CancellationToken cancellationToken)
    {
        var (bucket, id, result) = await store.ReadAsync(key, ReadConsistency.Linearizable, context, cancellationToken);
        return result.Record is { } record
            ? new(CoordinationStatus.Ok, bucket, id) { Read = result, Value = decode(record) }
            : new(result.Status == ReadStatus.NotFound ? missing : CoordinationStatus.Failed, bucket, id) { Read = result };
    }

    /// <summary>Deletes a system record. The status is <paramref name="missing"/> if it did not exist, and the value says whether it did.</summary>
    public static async ValueTask<CoordinationReply<bool>> DeleteAsync(
        IStoreService store, StoreKey key, RequestIdentity identity, CoordinationStatus missing, RequestContext context, CancellationToken cancellationToken)
    {
        var (bucket, id, result) = await store.WriteAsync(Transaction.Of(Operation.Delete(key)), identity, context, cancellationToken);
        var status = result.Status switch
        {
            WriteStatus.Applied => CoordinationStatus.Ok,
            WriteStatus.NotFound => missing,
            _ => CoordinationStatus.Failed,
        };
        return new(status, bucket, id) { Write = result, Value = result.Status == WriteStatus.Applied };
    }
}
