using System.Collections.Concurrent;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Buckets;

/// <summary>Refuses a request that seems to have its bucket in a host name of an unknown domain. Its path would name the wrong bucket.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class AddressingGuard(TimeProvider time)
{
    private const int MaxRemembered = 1024;
    private const string Advice = "Start the server with --s3-domain and the host name of the client's endpoint. Nothing was changed.";

    // Proving that a directory is missing asks every replica group of the keyspace, which is too slow for every request.
    private static readonly TimeSpan AbsenceLifetime = TimeSpan.FromSeconds(10);

    private static readonly string[] ListParameters =
        ["list-type", "delimiter", "encoding-type", "marker", "max-keys", "start-after", "versions", "uploads", "location"];

    private readonly ConcurrentDictionary<(string? Keyspace, string Bucket), long> _absentAt = new();

    /// <param name="exchange">The request.</param>
    /// <param name="keyspace">The keyspace of the caller's key; null for the default one.</param>
    /// <exception cref="S3Exception">The request may be meant for another bucket than its path names.</exception>
    public async ValueTask CheckAsync(S3Exchange exchange, string? keyspace)
    {
        if (exchange.Name.Bucket.Length == 0 && Array.Find(ListParameters, name => exchange.Target[name] is not null) is { } parameter)
        {
            throw S3Error.InvalidRequest.With($"The parameter {parameter} needs a bucket, but the server found none in the path or the host name. {Advice}");
        }

        // A server may be named after its bucket. If the path names that bucket too, there is no doubt about it.
        foreach (var bucket in exchange.Target.HostBucket is null ? S3Domains.CandidatesOf(S3Domains.HostOf(exchange.Http)) : [])
        {
            if (bucket != exchange.Name.Bucket && await ExistsAsync(exchange, keyspace, bucket))
            {
                throw S3Error.InvalidRequest.With($"The host name begins with the bucket '{bucket}', but it may also be the name of the server. {Advice}");
            }
        }
    }

    private async ValueTask<bool> ExistsAsync(S3Exchange exchange, string? keyspace, string bucket)
    {
        if (_absentAt.TryGetValue((keyspace, bucket), out var seen) && time.GetElapsedTime(seen) < AbsenceLifetime)
        {
            return false;
        }

        // As in S3, the existence of a bucket is no secret. A caller without rights on it must not reach another bucket either.
        var files = KeyRange.Of(NamespaceId.Files, StoreKey.FromText(bucket + "/").Bytes);
        var status = await exchange.ExecuteAsync(new AnyKeyRequest(files, time) { IsPublic = true });
        if (status != ReadStatus.NotFound)
        {
            return status == ReadStatus.Found ? true : throw S3Error.ServiceUnavailable.With("The store could not look up the bucket. Retry the request.");
        }

        if (_absentAt.Count >= MaxRemembered)
        {
            _absentAt.Clear();
        }

        _absentAt[(keyspace, bucket)] = time.GetTimestamp();
        return false;
    }
}
