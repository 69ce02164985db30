using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Listening;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Limits;

/// <summary>
/// The file descriptors and memory that clients may use, over all datacenters of this process. The rest is reserved for the log, snapshots, links and records.
/// </summary>
internal sealed class CallerLimits : IDisposable
{
    // Reserved for the segments, snapshots and links that are opened after startup.
    private const int LeastReserved = 48;

    // Enough for three idle datacenters, eight connections and short-lived files. With fewer, the runtime fails to open its own files or to start a thread, and
    // reports that as a missing assembly or as lack of memory.
    private const int LeastDescriptors = 256;
    private const int LeastDescriptorsOnOrleans = 300;

    // A message of gRPC must stay well below 2 GiB.
    private const long MaxAnswerBytes = 1024 * 1024 * 1024;

    private CallerLimits(int descriptors, SiloSettings settings, ILoggerFactory loggers, TimeProvider time)
    {
        Memory = MemoryPlan.OfProcess(settings.MemoryLimitBytes);
        var (http, gateways, highest) = Share(descriptors);
        Http = new ConnectionLimit("http", (int)Math.Min(http, Memory.Connections), time, loggers)
        {
            HighestDescriptor = highest,
            MemoryCapacity = Memory.WeightedConnections,
            Headers = new HeaderBudget(Memory.HeaderBytes),
            Http2 = new Http2Budget(Memory.ReadAheadBytes, Memory.Http2Streams),
        };
        Gateways = new ConnectionLimit("gateway", gateways, time, loggers);
        Accepted = new AcceptBound(highest + ((descriptors - highest) / 4));
        Facade = HttpFacadeOptions.ForMemory(Memory.LimitBytes, settings.Datacenters.Count) with
        {
            LargestAnswerBytes = Math.Min(Memory.SharedBy(settings.Datacenters.Count).ResponseBytes, MaxAnswerBytes),
            MaxOpenRequests = Memory.Connections,
            CorsOrigins = settings.CorsOrigins,
            OpenId = settings.OpenId.Default,
            OpenIdIssuers = settings.OpenId.Others,
            CheckNetworks = settings.CheckNetworks,
        };
        Descriptors = new DescriptorWatch(descriptors, highest, DescriptorLimit.FindFree, Http.MakeRoom, time);
    }

    public MemoryPlan Memory { get; }

    /// <summary>The bound on HTTP connections.</summary>
    public ConnectionLimit Http { get; }

    /// <summary>Decides which HTTP connections are accepted, before <see cref="Http"/> checks them.</summary>
    public AcceptBound Accepted { get; }

    /// <summary>The bound on connections to the gateways of the Orleans engine.</summary>
    public ConnectionLimit Gateways { get; }

    /// <summary>Closes idle connections when the process runs low on file descriptors.</summary>
    public DescriptorWatch Descriptors { get; }

    /// <summary>The bounds that the fronts of each datacenter share.</summary>
    public HttpFacadeOptions Facade { get; }

    /// <summary>Reads the resource limits of the process and divides them.</summary>
    /// <param name="settings">The settings of the process.</param>
    /// <param name="loggers">Where refusals are logged.</param>
    /// <param name="time">Measures how long connections are idle.</param>
    /// <exception cref="ArgumentException">The process may open too few files to run.</exception>
    public static CallerLimits Create(SiloSettings settings, ILoggerFactory loggers, TimeProvider time)
    {
        var (descriptors, least) = (DescriptorLimit.Raise(), settings.Datacenters[0] is OrleansSettings ? LeastDescriptorsOnOrleans : LeastDescriptors);
        return descriptors >= least
            ? new CallerLimits(descriptors, settings, loggers, time)
            : throw new ArgumentException(
                $"The limit of open files is {descriptors}, but this process needs at least {least}; 1,024 or more is recommended. " +
                $"Raise the limit (ulimit -n).");
    }

    /// <summary>
    /// Divides the file descriptors: at most five eighths for HTTP connections and one eighth for gateway connections. HTTP connections never use the highest
    /// eighth, whatever else is open.
    /// </summary>
    /// <param name="descriptors">The file descriptor limit of the process.</param>
    /// <returns>The maximum number of connections of each kind, and the highest descriptor that an HTTP connection may have.</returns>
    internal static (int Http, int Gateways, int Highest) Share(int descriptors)
    {
        var part = Math.Max(descriptors / 8, 1);
        return (5 * part, part, Math.Max(descriptors - Math.Max(part, LeastReserved), 1));
    }

    public void Dispose()
    {
        Descriptors.Dispose();
        Http.Dispose();
        Gateways.Dispose();
    }
}
