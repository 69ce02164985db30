using System.Text;

namespace OrleansStore.Consul.Sessions;

/// <summary>A session is a lease, whose id it writes as a UUID, and a record that describes it and belongs to that lease.</summary>
internal static class SessionIds
{
    private const string Prefix = "session/";

    /// <summary>The descriptions of all sessions.</summary>
    public static KeyRange Descriptions { get; } = KeyRange.Of(NamespaceId.Fronts, Encoding.ASCII.GetBytes(Prefix));

    /// <summary>Returns null unless the text is a UUID.</summary>
    public static LeaseId? Parse(string? text) => Guid.TryParseExact(text, "D", out var id) && LeaseId.TryParse(id.ToString("N"), out var lease) ? lease : null;

    public static string Format(LeaseId lease) => Guid.ParseExact(lease.ToString(), "N").ToString("D");

    /// <summary>Returns the session that holds a record; null if none does.</summary>
    public static string? HolderOf(StoreRecord record) => record.Owner is { Kind: RecordOwnerKind.Lease } owner ? Format(new LeaseId(owner.Id)) : null;

    public static StoreKey DescriptionOf(LeaseId lease) => new(NamespaceId.Fronts, Encoding.ASCII.GetBytes(Prefix + lease));
}
