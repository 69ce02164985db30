using System.Net;
using System.Security.Claims;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service;

/// <summary>The timeout, caller and read options that accompany every request.</summary>
/// <param name="Timeout">How long the caller waits, counted from the call; above zero. A request whose time is up is dropped before it is proposed.</param>
/// <param name="Principal">The caller.</param>
public readonly record struct RequestContext(TimeSpan Timeout, ClaimsPrincipal Principal)
{
    /// <summary>
    /// The position that the caller has seen. An eventual read is at least that recent, and every response advances it. Null if the caller does not track it.
    /// </summary>
    public StorePosition? Seen { get; init; }

    /// <summary>
    /// The staleness limit of a <see cref="ReadConsistency.Bounded"/> read, which sees every write acknowledged at least this long before the read began. At
    /// most <see cref="StoreLimits.MaxStaleness"/>. The default, zero, makes the read linearizable.
    /// </summary>
    public TimeSpan MaxStaleness { get; init; }

    /// <summary>The network address of the caller, for the audit log; null if the front knows none.</summary>
    internal IPAddress? Address { get; init; }

    /// <summary>Whether the request may use <see cref="NamespaceId.Fronts"/>. Only a front sets it, for keys that it has built itself.</summary>
    internal bool UsesFrontRecords { get; init; }

    /// <summary>Whether a transaction over several buckets ends after the votes even if a second round could give it a revision.</summary>
    internal bool OmitsRevision { get; init; }

    /// <summary>Whether a write only moves or ends jobs. It is exempt from the quota of bytes, so that a full queue can be drained.</summary>
    internal bool MovesJobs { get; init; }

    /// <summary>Whether the caller will validate a get, so that the nearest replica may serve it if that saves a long round trip.</summary>
    internal bool PrefersNearby { get; init; }

    /// <summary>The current step of the request; null if it is not traced.</summary>
    internal TraceSpan? Trace { get; init; }

    /// <summary>Returns the context for a later step of the request, with the time that is left.</summary>
    internal RequestContext After(TimeSpan elapsed) =>
        this with { Timeout = TimeSpan.FromTicks(Math.Max((Timeout - elapsed).Ticks, TimeSpan.TicksPerMillisecond)) };
}
