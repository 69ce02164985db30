using OrleansStore.Service.Requests;

namespace OrleansStore.Consul.Calls;

/// <summary>Narrows a list to the keys that its caller may read, because Consul filters a list instead of refusing it.</summary>
internal static class ReadableRanges
{
    private const string FilteredHeader = "X-Consul-Results-Filtered-By-ACLs";

    // No record has this key, and every caller may read it. That read supplies the index of an empty list.
    private static readonly KeyRange Nothing = KeyRange.Of(new StoreKey(NamespaceId.Fronts, "nothing"u8.ToArray()));

    /// <summary>Returns at least one range, in order. Marks the response if they are not the whole range.</summary>
    public static async ValueTask<KeyRange[]> NarrowAsync(this ConsulCall call, KeyRange range)
    {
        var parts = range.Namespace == NamespaceId.Default
            ? await (await call.OpenAsync()).ListReadablePartsAsync(call.Operation, range, call.Query.Consistency, call.Context, call.Aborted)
            : [range];
        if (parts is not [var only] || only != range)
        {
            call.Exchange.Response.Headers[FilteredHeader] = "true";
        }

        return parts is [] ? [Nothing] : parts;
    }
}
