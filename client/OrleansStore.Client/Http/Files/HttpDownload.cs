using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Files;

/// <summary>The body of a response with the bytes of a file.</summary>
internal sealed class HttpDownload(CallEnvironment environment, Endpoint endpoint, StoreFileInfo file, Stream body) : IFileDownload
{
    public StoreFileInfo File => file;

    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using var timer = environment.Timers.Start(environment.Retries.Options.AttemptTimeout, cancellationToken);
        try
        {
            return await body.ReadAsync(buffer, timer.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // A server also cuts the connection of a reader that paused, or at a damaged block. That is no reason to avoid it, but silence is.
            var isSilent = e is OperationCanceledException;
            environment.Endpoints.Report(endpoint, isProbe: false, isSilent ? Blame.Broken : Blame.Undecided);
            throw new IOException(isSilent ? $"{endpoint.Origin} stopped sending." : $"The connection to {endpoint.Origin} broke.", e);
        }
    }

    public void Dispose() => body.Dispose();
}
