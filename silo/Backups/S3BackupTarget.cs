using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Archive.Targets;
using OrleansStore.Client.Connections;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Backups;

/// <summary>Stores backups in a bucket of Amazon S3 or of a compatible service.</summary>
/// <param name="bucket">The bucket, which must exist.</param>
/// <param name="prefix">The prefix of all objects. It is empty or ends with a slash.</param>
/// <param name="connect">Creates the client at the first use, and again after it has failed. The client lives as long as the process.</param>
internal sealed class S3BackupTarget(string bucket, string prefix, Func<IAmazonS3> connect) : IProgressTarget, IPagedTarget
{
    private readonly Lazy<IAmazonS3> _client = new(connect, LazyThreadSafetyMode.PublicationOnly);

    public string Location => $"s3://{bucket}/{prefix}".TrimEnd('/');

    public TimeSpan StallTimeout => TimeSpan.FromSeconds(3);

    /// <summary>Returns the settings of a client.</summary>
    /// <param name="endpoint">The address of a compatible service; null for Amazon S3.</param>
    public static AmazonS3Config Configure(Uri? endpoint)
    {
        // Many compatible services refuse the SDK's optional checksums. Each object is read back and compared instead.
        var config = new AmazonS3Config
        {
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            HttpClientFactory = new DialingClients(),

            // TargetCalls repeats the calls. The SDK needs one retry of its own to correct a region or the clock.
            MaxErrorRetry = 1,
        };
        if (endpoint is not null)
        {
            // With an address, the SDK no longer looks for the region. That of the machine says nothing about another service.
            var region = FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName;
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint.AbsoluteUri, true, region ?? "us-east-1");
        }

        return config;
    }

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        WriteAsync(name, content, static () => { }, cancellationToken);

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, Action progress, CancellationToken cancellationToken) => CallAsync(
        async client =>
        {
            var bytes = MemoryMarshal.TryGetArray(content, out var segment) ? segment : new ArraySegment<byte>(content.ToArray());
            using var stream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
            var request = new PutObjectRequest { BucketName = bucket, Key = prefix + name, InputStream = stream, UseChunkEncoding = false };
            request.StreamTransferProgress += (_, _) => progress();
#pragma warning disable CA5351 // A bucket with Object Lock requires a checksum, and Content-MD5 is the one that all services accept.
            request.MD5Digest = Convert.ToBase64String(MD5.HashData(content.Span));
#pragma warning restore CA5351
            return await client.PutObjectAsync(request, cancellationToken);
        },
        cancellationToken);

    public Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ReadAsync(name, buffer, static () => { }, cancellationToken);

    public Task<int?> ReadAsync(string name, Memory<byte> buffer, Action progress, CancellationToken cancellationToken) => CallAsync<int?>(
        async client =>
        {
            try
            {
                var request = new GetObjectRequest { BucketName = bucket, Key = prefix + name, ByteRange = new ByteRange(0, buffer.Length - 1) };
                using var response = await client.GetObjectAsync(request, cancellationToken);
                var length = 0;
                while (length < buffer.Length && await response.ResponseStream.ReadAsync(buffer[length..], cancellationToken) is > 0 and var read)
                {
                    length += read;
                    progress();
                }

                return length;
            }
            catch (AmazonS3Exception failure) when (failure.ErrorCode == "NoSuchKey" || failure.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                // No range can be satisfied by an empty object.
                return failure.ErrorCode == "NoSuchKey" ? null : 0;
            }
        },
        cancellationToken);

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellationToken) =>
        ListPagesAsync($"{prefix}{folder}/", delimiter: null, cancellationToken).SelectMany(NamesOf);

    public async Task<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(
        string folder, string? after, string? token, CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { Prefix = $"{prefix}{folder}/", ContinuationToken = token };
        request.StartAfter = after is null || token is not null ? null : prefix + after;
        var (page, next) = await ReadPageAsync(request, cancellationToken);
        return ([.. NamesOf(page)], next);
    }

    public async Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        await ListPagesAsync(prefix, "/", cancellationToken).SelectMany(page => page.CommonPrefixes ?? [])
            .Select(folder => folder[prefix.Length..^1]).ToListAsync(cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => CallAsync(
        async client =>
        {
            try
            {
                return await client.DeleteObjectAsync(bucket, prefix + name, cancellationToken);
            }
            catch (AmazonS3Exception missing) when (missing is { StatusCode: HttpStatusCode.NotFound, ErrorCode: not "NoSuchBucket" })
            {
                // Amazon reports success if the object does not exist, but Google does not.
                return null;
            }
        },
        cancellationToken);

    // S3 has no error for a full bucket. Ceph and MinIO name the quota in the code, Garage in the message, and Backblaze calls it a cap.
    private static bool IsFull(Exception failure) => failure is AmazonServiceException error && (error.StatusCode == HttpStatusCode.InsufficientStorage
        || (error.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden
            && ((string[])["quota", "storage cap"]).Any(word => $"{error.ErrorCode} {error.Message}".Contains(word, StringComparison.OrdinalIgnoreCase))));

    // Status 400 also stands for a body that broke off, and for a token that the SDK is about to renew. A request that was long on its way gets 403.
    private static bool IsRefusal(Exception failure) => failure is AmazonServiceException
    {
        ErrorCode: not "RequestTimeTooSkewed",
        StatusCode: HttpStatusCode.MovedPermanently or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound
            or HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented,
    };

    private IEnumerable<string> NamesOf(ListObjectsV2Response page) => (page.S3Objects ?? []).Select(entry => entry.Key[prefix.Length..]);

    private async IAsyncEnumerable<ListObjectsV2Response> ListPagesAsync(
        string start, string? delimiter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { Prefix = start, Delimiter = delimiter };
        do
        {
            (var page, request.ContinuationToken) = await ReadPageAsync(request, cancellationToken);
            yield return page;
        }
        while (request.ContinuationToken is not null);
    }

    private async Task<(ListObjectsV2Response Page, string? Next)> ReadPageAsync(ListObjectsV2Request request, CancellationToken cancellationToken)
    {
        request.BucketName = bucket;
        var page = await CallAsync(client => client.ListObjectsV2Async(request, cancellationToken), cancellationToken);

        // Pruning deletes what a list does not show to be needed, so a list must never end early. The SDK takes any other body for an empty page.
        return page.IsTruncated == false ? (page, null)
            : page.NextContinuationToken is { Length: > 0 } next ? (page, next)
            : throw new IOException("The service returned neither the end of the list nor a continuation token.");
    }

    private async Task<T> CallAsync<T>(Func<IAmazonS3, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call(_client.Value);
        }
        catch (Exception failure)
        {
            // The SDK's sources of credentials and its parsers throw many types of exceptions.
            cancellationToken.ThrowIfCancellationRequested();
            throw IsFull(failure) ? new DiskFullException(failure.Message, failure)
                : IsRefusal(failure) ? new TargetRefusedException(failure.Message, failure)
                : new IOException(failure.Message, failure);
        }
    }

    /// <summary>The SDK's own handler waits minutes for an address that drops packets before it tries the next.</summary>
    private sealed class DialingClients : HttpClientFactory
    {
        private readonly HostDialer _dialer = new(TimeProvider.System);

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
            new(new SocketsHttpHandler { AllowAutoRedirect = clientConfig.AllowAutoRedirect, ConnectCallback = _dialer.OpenAsync })
            {
                Timeout = Timeout.InfiniteTimeSpan,
            };
    }
}
