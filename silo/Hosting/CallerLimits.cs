using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Listening;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>What callers may take of this process, over all its datacenters: the rest of its descriptors and memory is for log, snapshots, links and records.</summary>
internal sealed class CallerLimits : IDisposable
{
    // For the segments, snapshots and links that come after the start.
    private const int LeastReserved = 48;

    // What three datacenters have open at rest, eight connections, and files that come and go. With fewer the runtime finds no file of its own, or starts no thread, and calls that a missing assembly or missing memory.
    private const int LeastDescriptors = 256;
    private const int LeastDescriptorsOnOrleans = 300;

    private CallerLimits(int descriptors, SiloSettings settings, ILoggerFactory loggers, TimeProvider time)
    {
        var (http, gateways, highest) = Share(descriptors);
        Http = new ConnectionLimit("http", http, time, loggers) { HighestDescriptor = highest };
        Gateways = new ConnectionLimit("gateway", gateways, time, loggers);
        Accepted = new AcceptBound(highest + ((descriptors - highest) / 4));
        var memory = Math.Min(settings.MemoryLimitBytes ?? long.MaxValue, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        Facade = HttpFacadeOptions.ForMemory(memory, settings.Datacenters.Count) with { CorsOrigins = settings.CorsOrigins };
        Descriptors = new DescriptorWatch(descriptors, highest, DescriptorLimit.FindFree, Http.MakeRoom, time);
    }

    /// <summary>The bound on HTTP connections.</summary>
    public ConnectionLimit Http { get; }

    /// <summary>Which HTTP connections are accepted at all, before <see cref="Http"/> looks at them.</summary>
    public AcceptBound Accepted { get; }

    /// <summary>The bound on connections to the gateways of the Orleans engine.</summary>
    public ConnectionLimit Gateways { get; }

    /// <summary>Has idle connections make room where the process runs out of descriptors.</summary>
    public DescriptorWatch Descriptors { get; }

    /// <summary>The bounds of each facade.</summary>
    public HttpFacadeOptions Facade { get; }

    /// <summary>Reads what the process has, and divides it.</summary>
    /// <param name="settings">The settings of the process.</param>
    /// <param name="loggers">Where refusals are told.</param>
    /// <param name="time">Says how long connections are idle.</param>
    /// <exception cref="ArgumentException">The process may open too few files to run.</exception>
    public static CallerLimits Create(SiloSettings settings, ILoggerFactory loggers, TimeProvider time)
    {
        var (descriptors, least) = (DescriptorLimit.Raise(), settings.Datacenters[0] is OrleansSettings ? LeastDescriptorsOnOrleans : LeastDescriptors);
        return descriptors >= least
            ? new CallerLimits(descriptors, settings, loggers, time)
            : throw new ArgumentException($"This process may have {descriptors} files and connections open, and needs {least}, better 1,024 or more. Raise the limit (ulimit -n).");
    }

    /// <summary>Divides descriptors: HTTP connections get five eighths at most, those to gateways one. Whatever else is open, an eighth is kept free of HTTP connections.</summary>
    /// <param name="descriptors">How many there are.</param>
    /// <returns>The most connections of each kind, and the highest descriptor that one of HTTP may have.</returns>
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
