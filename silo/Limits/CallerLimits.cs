using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Limits;

/// <summary>
/// The file descriptors and memory that clients may use, over all datacenters of this process. The rest is reserved for the log, snapshots, links and records.
/// </summary>
internal sealed class CallerLimits : IDisposable
{
    // Enough for three idle datacenters, eight connections and short-lived files. With fewer, the runtime fails to open its own files or to start a thread, and
    // reports that as a missing assembly or as lack of memory.
    private const int LeastDescriptors = 256;
    private const int LeastDescriptorsOnOrleans = 300;

    // A message of gRPC must stay well below 2 GiB.
    private const long MaxAnswerBytes = 1024 * 1024 * 1024;

    private CallerLimits(int descriptors, SiloSettings settings, ILoggerFactory loggers, TimeProvider time)
    {
        var (memory, shares) = (MemoryPlan.OfProcess(settings.MemoryLimitBytes), new DescriptorShares(descriptors));
        Http = new WebServerLimits(memory, shares, loggers, time);
        Gateways = new ConnectionLimit("gateway", shares.GatewayConnections, time, loggers);
        Facade = HttpFacadeOptions.ForMemory(memory.LimitBytes, settings.Datacenters.Count) with
        {
            LargestAnswerBytes = Math.Min(memory.SharedBy(settings.Datacenters.Count).ResponseBytes, MaxAnswerBytes),
            MaxOpenRequests = memory.Connections,
            AllowedHosts = [.. settings.AllowedHosts, .. settings.Datacenters.Select(static each => each.PublicHttp?.IdnHost).OfType<string>()],
            CorsOrigins = settings.CorsOrigins,
            OpenId = settings.OpenId.Default,
            OpenIdIssuers = settings.OpenId.Others,
            CheckNetworks = settings.CheckNetworks,
        };
        Descriptors = new DescriptorWatch(descriptors, shares.HighestServed, DescriptorLimit.FindFree, Http.Connections.MakeRoom, time);
    }

    /// <summary>The bounds on HTTP connections.</summary>
    public WebServerLimits Http { get; }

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

    public void Dispose()
    {
        Descriptors.Dispose();
        Http.Dispose();
        Gateways.Dispose();
    }
}
