using System.Text;

namespace OrleansStore.Discovery.State;

/// <summary>The keys of the registry in the namespace of the fronts.</summary>
/// <remarks>
/// <code>
/// registry/version                        written by every change, so that a reader can tell whether its view is current
/// registry/nodes/NODE 0 kind id           see RecordKind; NODE is in lower case
/// registry-sessions/NODE 0 CHECK 0 LEASE  owned by the lease of a session that ends with the check; no view loads these
/// </code>
/// The limits of names and ids keep every key below 1,024 bytes. They contain no control characters, so the zero byte is a safe separator.
/// </remarks>
internal static class RegistryKeys
{
    public const string Keyspace = "consul";

    private const string NodesPrefix = "registry/nodes/";
    private const string SessionsPrefix = "registry-sessions/";

    public static readonly StoreKey Version = KeyOf("registry/version");

    /// <summary>Watches all records that a view needs.</summary>
    public static WatchRequest Watch => WatchRequest.ForRange(NamespaceId.Fronts, "registry/"u8.ToArray());

    /// <summary>Returns the form of a node's or service's name that keys and lookups use.</summary>
    public static string Fold(string name) => name.ToLowerInvariant();

    public static StoreKey Of(string node, RecordKind kind, string id = "") => KeyOf($"{NodesPrefix}{node}\0{(char)kind}{id}");

    public static KeyRange RecordsOf(string node) => RangeOf($"{NodesPrefix}{node}\0");

    public static StoreKey Session(string node, string check, LeaseId session) => KeyOf($"{SessionsPrefix}{node}\0{check}\0{session}");

    public static KeyRange SessionsOf(string node) => RangeOf($"{SessionsPrefix}{node}\0");

    public static KeyRange SessionsOf(string node, string check) => RangeOf($"{SessionsPrefix}{node}\0{check}\0");

    /// <summary>Splits a key that <see cref="Of"/> has made. Returns null for any other key.</summary>
    public static (string Node, RecordKind Kind, string Id)? Parse(StoreKey key)
    {
        var text = key.GetText();
        var end = text.IndexOf('\0');
        return text.StartsWith(NodesPrefix, StringComparison.Ordinal) && end > 0 && end + 1 < text.Length
            ? (text[NodesPrefix.Length..end], (RecordKind)text[end + 1], text[(end + 2)..])
            : null;
    }

    private static StoreKey KeyOf(string text) => new(NamespaceId.Fronts, Encoding.UTF8.GetBytes(text));

    private static KeyRange RangeOf(string prefix) => KeyRange.Of(NamespaceId.Fronts, Encoding.UTF8.GetBytes(prefix));
}
