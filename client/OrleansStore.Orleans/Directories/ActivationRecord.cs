using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Directories;

/// <summary>The stored form of a directory entry. The key identifies the grain.</summary>
internal sealed record ActivationRecord(string? Silo, string Activation, long MembershipVersion)
{
    public static ActivationRecord From(GrainAddress address) =>
        new(address.SiloAddress?.ToParsableString(), address.ActivationId.ToParsableString(), address.MembershipVersion.Value);

    public static GrainAddress Read(StoreItem item, GrainId grain) => JsonRecord.Read(item, (ActivationRecord record) => new GrainAddress
    {
        GrainId = grain,
        SiloAddress = record.Silo is null ? null : SiloAddress.FromParsableString(record.Silo),
        ActivationId = ActivationId.FromParsableString(record.Activation),
        MembershipVersion = new MembershipVersion(record.MembershipVersion),
    });
}
