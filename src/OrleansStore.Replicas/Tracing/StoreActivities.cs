using System.Diagnostics;

namespace OrleansStore.Service.Tracing;

/// <summary>The activity source of the server. Its activities have explicit parents and times, and never become <see cref="Activity.Current"/>.</summary>
/// <remarks>A current activity would flow into the timers and background tasks that a request happens to start, and attach their work to its trace.</remarks>
internal static class StoreActivities
{
    public const string SourceName = "OrleansStore";

    public const string DatacenterTag = "orleansstore.datacenter";
    public const string BucketTag = "orleansstore.bucket";
    public const string PeerTag = "orleansstore.peer";
    public const string RelayTag = "orleansstore.relay";
    public const string StatusTag = "orleansstore.status";
    public const string KeyspaceTag = "db.namespace";
    public const string OperationTag = "db.operation.name";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Whether anything in this process listens to the source.</summary>
    public static bool IsOn => Source.HasListeners();

    /// <summary>
    /// Returns the parent of a request: the span of the hosting application if that belongs to the caller's trace, or else the caller's span. An invalid
    /// <c>traceparent</c> is ignored, as W3C Trace Context requires.
    /// </summary>
    /// <returns>The default value if the request begins a new trace.</returns>
    public static ActivityContext ParentOf(string? traceParent)
    {
        var hasCaller = ActivityContext.TryParse(traceParent, traceState: null, isRemote: true, out var caller);

        // ASP.NET Core also creates activities just for its log. They are not exported, so they cannot be parents.
        return Activity.Current is { IsStopped: false, IdFormat: ActivityIdFormat.W3C } host && host.Source.HasListeners()
            && (!hasCaller || host.TraceId == caller.TraceId)
            ? host.Context
            : caller;
    }

    /// <summary>Starts an activity. Returns null if it is not sampled.</summary>
    public static Activity? Start(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset at)
    {
        if (!IsOn)
        {
            return null;
        }

        var current = Activity.Current;
        Activity.Current = null;
        var activity = Source.StartActivity(name, kind, parent, startTime: at);
        if (activity is { Recorded: false })
        {
            activity.Stop();
        }

        Restore(current);
        return activity is { Recorded: true } ? activity : null;
    }

    public static void Stop(Activity activity, TimeSpan duration)
    {
        var current = Activity.Current;
        activity.SetEndTime(activity.StartTimeUtc + duration).Stop();
        Restore(current);
    }

    private static void Restore(Activity? current) => Activity.Current = current is { IsStopped: false } ? current : null;
}
