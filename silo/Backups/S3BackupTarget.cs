using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Archive.Targets;
using OrleansStore.Client.Connections;

namespace OrleansStore.Silo.Backups;

/// <summary>Stores backups in a bucket of Amazon S3 or of a compatible service.</summary>
/// <param name="bucket">The bucket, which must exist.</param>
/// <param name="prefix">The prefix of all objects. It is empty or ends with a slash.</param>
/// <param name="connect">Creates the client at the first use, and again after it has failed. The client lives as long as the process.</param>
internal sealed class S3BackupTarget(string bucket, string prefix, Func<IAmazonS3> connect) : IBackupTarget
{
    // The SDK's own timeout does not cover the body of a response. This one covers all its retries too.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(5);

    private readonly Lazy<IAmazonS3> _client = new(connect, LazyThreadSafetyMode.PublicationOnly);

    public string Location => $"s3://{bucket}/{prefix}".TrimEnd('/');

    /// <summary>Returns the settings of a client.</summary>
    /// <param name="endpoint">The address of a compatible service; null for Amazon S3, whose region the SDK finds by itself.</param>
    /// <param name="region">The region in the signatures for such a service.</param>
    public static AmazonS3Config Configure(Uri? endpoint, string? region)
    {
        // Many compatible services refuse the SDK's optional checksums. Each object is read back and compared instead.
        var config = new AmazonS3Config
        {
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            HttpClientFactory = new DialingClients(),
        };
        if (endpoint is not null)
        {
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint.AbsoluteUri, true, region ?? "us-east-1");
        }

        return config;
    }

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        // Only the wait is cancelled. After an upload was cancelled, a later request on the SDK's connections can stay unanswered until its timeout.
        cancellationToken.ThrowIfCancellationRequested();
        return CallAsync(PutAsync, CancellationToken.None).WaitAsync(cancellationToken);

        async Task<PutObjectResponse> PutAsync(IAmazonS3 client, CancellationToken timeout)
        {
            var bytes = MemoryMarshal.TryGetArray(content, out var segment) ? segment : new ArraySegment<byte>(content.ToArray());
            using var stream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
            var request = new PutObjectRequest { BucketName = bucket, Key = prefix + name, InputStream = stream, UseChunkEncoding = false };
#pragma warning disable CA5351 // A bucket with Object Lock requires a checksum, and Content-MD5 is the one that all services accept.
            request.MD5Digest = Convert.ToBase64String(MD5.HashData(content.Span));
#pragma warning restore CA5351
            return await client.PutObjectAsync(request, timeout);
        }
    }

    public Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken) => CallAsync<int?>(
        async (client, token) =>
        {
            try
            {
                var request = new GetObjectRequest { BucketName = bucket, Key = prefix + name, ByteRange = new ByteRange(0, buffer.Length - 1) };
                using var response = await client.GetObjectAsync(request, token);
                return await response.ResponseStream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            }
            catch (AmazonS3Exception failure) when (failure.ErrorCode == "NoSuchKey" || failure.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                // No range can be satisfied by an empty object.
                return failure.ErrorCode == "NoSuchKey" ? null : 0;
            }
        },
        cancellationToken);

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellationToken) =>
        ListPagesAsync($"{prefix}{folder}/", delimiter: null, cancellationToken).SelectMany(page => page.S3Objects ?? [])
            .Select(entry => entry.Key[prefix.Length..]);

    public async Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        await ListPagesAsync(prefix, "/", cancellationToken).SelectMany(page => page.CommonPrefixes ?? [])
            .Select(folder => folder[prefix.Length..^1]).ToListAsync(cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        CallAsync((client, token) => client.DeleteObjectAsync(bucket, prefix + name, token), cancellationToken);

    private async IAsyncEnumerable<ListObjectsV2Response> ListPagesAsync(
        string start, string? delimiter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = start, Delimiter = delimiter };
        do
        {
            var page = await CallAsync((client, token) => client.ListObjectsV2Async(request, token), cancellationToken);
            yield return page;

            // Pruning deletes what a list does not show to be needed, so a list must never end early.
            request.ContinuationToken = page.IsTruncated != true ? null
                : page.NextContinuationToken is { Length: > 0 } next ? next
                : throw new IOException("The service returned a part of a list without a continuation token.");
        }
        while (request.ContinuationToken is not null);
    }

    private async Task<T> CallAsync<T>(Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(CallTimeout);
        try
        {
            return await call(_client.Value, timeout.Token);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The SDK's sources of credentials and its parsers throw many types of exceptions.
            throw new IOException(failure.Message, failure);
        }
        catch (OperationCanceledException failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException("The service did not answer in time.", failure);
        }
    }

    /// <summary>The SDK's own handler waits minutes for an address that drops packets before it tries the next.</summary>
    private sealed class DialingClients : HttpClientFactory
    {
        private readonly HostDialer _dialer = new(TimeProvider.System);

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
            new(new SocketsHttpHandler { AllowAutoRedirect = clientConfig.AllowAutoRedirect, ConnectCallback = _dialer.OpenAsync }) { Timeout = CallTimeout };
    }
}
