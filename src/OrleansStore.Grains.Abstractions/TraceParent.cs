using System.Diagnostics;

namespace OrleansStore.Grains.Abstractions;

/// <summary>Passes the W3C trace context with a call to the store.</summary>
internal static class TraceParent
{
    private const string Key = "orleansstore.traceparent";

    /// <summary>The <c>traceparent</c> of the current grain call; null if it has none.</summary>
    public static string? Current => RequestContext.Get(Key) as string;

    /// <summary>Makes the current activity the parent of the calls that the current async method makes from now on.</summary>
    public static void SetFromActivity()
    {
        if (Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id })
        {
            RequestContext.Set(Key, id);
        }
    }
}
