using System.Diagnostics;
using OrleansStore.Client.Diagnostics;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Traces the calls to router grains, under the same source name as the HTTP client.</summary>
internal static class GrainTelemetry
{
    private static readonly ActivitySource Source = new(ClientTelemetry.Name);

    /// <summary>Starts the activity of one attempt, and passes the trace context on with the next grain call. Returns null if tracing is off.</summary>
    public static Activity? StartAttempt(string? keyspace)
    {
        var activity = Source.StartActivity("orleansstore grain call", ActivityKind.Client)?.SetTag("db.system.name", "orleansstore")
            .SetTag("db.namespace", keyspace ?? StoreKeyspace.DefaultName);
        TraceParent.SetFromActivity();
        return activity;
    }
}
