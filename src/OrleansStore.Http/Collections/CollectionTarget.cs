using OrleansStore.Contract.Collections;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Collections;

/// <summary>The collection and the index that a path under <c>/v1/collections/</c> names.</summary>
/// <param name="Name">The name of the collection.</param>
/// <param name="Index">The name of the index; empty if the path has none.</param>
internal readonly record struct CollectionTarget(string Name, string Index)
{
    public static CollectionTarget Read(Exchange exchange)
    {
        var segments = exchange.Target.Path[CollectionPaths.Root.Length..].ToString().Split('/');
        return new(KeyText.Decode(segments[1], "name"), segments.Length > 3 ? KeyText.Decode(segments[3], "index") : "");
    }

    public static bool IsQuery(RequestTarget target) =>
        target.Path.StartsWith($"{CollectionPaths.Root}/", StringComparison.Ordinal)
        && target.Path[(CollectionPaths.Root.Length + 1)..] is var rest
        && rest.IndexOf('/') is > 0 and var slash && rest[slash..] is CollectionPaths.QuerySuffix;
}
