namespace OrleansStore.Client.Retries;

/// <summary>The retry settings of requests that move the bytes of files.</summary>
/// <remarks>Such a request waits for disks, and the store itself needs seconds to replace a disk that stalls. So the timeouts are longer.</remarks>
internal sealed class TransferRetryOptions(IRetryOptions options) : IRetryOptions
{
    private const int Factor = 4;

    public TimeSpan Timeout => Scale(options.Timeout);

    public TimeSpan AttemptTimeout => Scale(options.AttemptTimeout);

    public TimeSpan InitialBackoff => options.InitialBackoff;

    public TimeSpan MaxBackoff => options.MaxBackoff;

    private static TimeSpan Scale(TimeSpan time) => time * Factor < CallOptions.MaxTimeout ? time * Factor : CallOptions.MaxTimeout;
}
