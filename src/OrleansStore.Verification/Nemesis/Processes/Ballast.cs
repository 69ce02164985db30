using System.Globalization;
using System.Net;
using OrleansStore.Client.Http;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Writes more records to a store than fit into its memory, and deletes them afterwards.</summary>
/// <param name="endpoints">The HTTP address of each datacenter.</param>
/// <param name="time">The clock.</param>
/// <param name="security">The token and certificates.</param>
internal sealed class Ballast(IReadOnlyList<Uri> endpoints, TimeProvider time, ClusterSecurity security) : IDisposable
{
    private const int Writers = 12;
    private const int RecordBytes = 1 << 16;

    // One bucket may fill up before the others. This many consecutive rejections indicate that all buckets are full.
    private const int RefusalsInARow = 4 * Writers;
    private const string Prefix = "memory-full/";
    private const string Code = "memory-full";
    private const string HeapMetric = "dotnet_gc_heap_bytes ";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly HttpMessageInvoker _http = new(security.CreateHandler(time));
    private int _records;
    private int _stored;
    private int _refusals;

    /// <summary>The largest managed heap of the datacenters, in bytes.</summary>
    /// <exception cref="HttpRequestException">A datacenter does not report its heap size.</exception>
    public async Task<long> MeasureHeapAsync(CancellationToken cancellationToken)
    {
        var sizes = await Task.WhenAll(endpoints.Select(async endpoint =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, "/metrics"));
            using var response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            var metrics = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            var line = metrics.Split('\n').FirstOrDefault(line => line.StartsWith(HeapMetric, StringComparison.Ordinal));
            return line is null
                ? throw new HttpRequestException($"{endpoint.Authority} has no metric {HeapMetric}.")
                : (long)double.Parse(line.AsSpan(HeapMetric.Length), CultureInfo.InvariantCulture);
        })).ConfigureAwait(false);
        return sizes.Max();
    }

    /// <summary>Writes records until all are stored, or until a store that keeps them in memory rejects them.</summary>
    /// <param name="maxBytes">The maximum number of bytes to write.</param>
    /// <param name="bound">The maximum time to spend.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>Null unless the store has stopped accepting writes for another reason. Otherwise, a description of what happened instead.</returns>
    public async Task<string?> FillAsync(long maxBytes, TimeSpan bound, CancellationToken cancellationToken)
    {
        var (began, acceptedAt, last) = (time.GetTimestamp(), time.GetTimestamp(), "nothing else");
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(WriteAsync)).ConfigureAwait(false);
        return Volatile.Read(ref _refusals) >= RefusalsInARow || (_stored > 0 && time.GetElapsedTime(acceptedAt) < bound / 2) ? null
            : $"after {(long)Volatile.Read(ref _stored) * RecordBytes >> 20} MB the store neither accepted writes nor refused with {Code}; it answered {last}";

        async Task WriteAsync(int writer)
        {
            while (Volatile.Read(ref _refusals) < RefusalsInARow && (long)Volatile.Read(ref _stored) * RecordBytes < maxBytes
                && time.GetElapsedTime(began) < bound)
            {
                var answer = await SendAsync(HttpMethod.Put, Interlocked.Increment(ref _records), writer, cancellationToken).ConfigureAwait(false);
                if (answer is null)
                {
                    Interlocked.Exchange(ref _refusals, 0);
                    Interlocked.Increment(ref _stored);
                    Volatile.Write(ref acceptedAt, time.GetTimestamp());
                    continue;
                }

                if (answer.Contains(Code, StringComparison.Ordinal))
                {
                    Interlocked.Increment(ref _refusals);
                }

                last = answer;
                await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Deletes all written records. A full store still accepts deletes.</summary>
    /// <param name="bound">The maximum time to keep retrying.</param>
    /// <returns>Null on success. Otherwise, the error response.</returns>
    public async Task<string?> RemoveAsync(TimeSpan bound)
    {
        var (began, next) = (time.GetTimestamp(), _records);
        string? failure = null;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            while (Interlocked.Decrement(ref next) + 1 is > 0 and var record)
            {
                while (await SendAsync(HttpMethod.Delete, record, writer, CancellationToken.None).ConfigureAwait(false) is { } answer)
                {
                    if (time.GetElapsedTime(began) >= bound)
                    {
                        failure = answer;
                        return;
                    }

                    await Task.Delay(Pause, time).ConfigureAwait(false);
                }
            }
        })).ConfigureAwait(false);
        return failure;
    }

    /// <summary>Waits until the store accepts a new record through every datacenter.</summary>
    /// <param name="bound">The maximum time to wait.</param>
    /// <returns>Null on success. Otherwise, the last error response.</returns>
    public async Task<string?> AwaitWritesAsync(TimeSpan bound)
    {
        var began = time.GetTimestamp();
        for (var record = 0; record < endpoints.Count; record++)
        {
            while ((await SendAsync(HttpMethod.Put, record, 0, CancellationToken.None).ConfigureAwait(false)
                ?? await SendAsync(HttpMethod.Delete, record, 0, CancellationToken.None).ConfigureAwait(false)) is { } answer)
            {
                if (time.GetElapsedTime(began) >= bound)
                {
                    return answer;
                }

                await Task.Delay(Pause, time).ConfigureAwait(false);
            }
        }

        return null;
    }

    public void Dispose() => _http.Dispose();

    /// <returns>Null on success. Otherwise, the error response.</returns>
    private async Task<string?> SendAsync(HttpMethod method, int record, int writer, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var request = new HttpRequestMessage(
                method, new Uri(endpoints[(record + writer) % endpoints.Count], string.Create(CultureInfo.InvariantCulture, $"/v1/kv/{Prefix}{record}")));
            if (method == HttpMethod.Put)
            {
                request.Content = new ByteArrayContent(new byte[RecordBytes]);
            }

            using var response = await _http.SendAsync(request, either.Token).ConfigureAwait(false);
            return response.IsSuccessStatusCode || (method == HttpMethod.Delete && response.StatusCode == HttpStatusCode.NotFound) ? null
                : await response.Content.ReadAsStringAsync(either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (TransportFailure.Is(e))
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"nothing within {MaxWait.TotalSeconds:0} s";
        }
    }
}
