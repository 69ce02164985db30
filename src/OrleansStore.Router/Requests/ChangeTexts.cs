using OrleansStore.Service.Status;

namespace OrleansStore.Service.Requests;

/// <summary>Describes changes of the topology for the audit log. Settings that a change leaves alone are omitted.</summary>
internal static class ChangeTexts
{
    public static string Of(DatacenterChange change) => Join(
        $"datacenter {change.Name}",
        change.Kind.ToString(),
        change.Address is null ? null : $"address {change.Address}",
        change.InsteadOf is null ? null : $"instead of {change.InsteadOf}",
        change.Weight == 0 ? null : $"weight {change.Weight}",
        change.Region is null ? null : $"region '{change.Region}'");

    public static string Of(KeyspaceWish spec) => Join(
        $"keyspace {spec.Name}",
        "create or change",
        spec.Buckets is null ? null : $"buckets {spec.Buckets}",
        spec.BucketsInUse is null ? null : $"buckets in use {spec.BucketsInUse}",
        spec.Primary is null ? null : $"primary {spec.Primary}",
        spec.Policy is null || spec.Policy == new KeyspacePolicy() ? null : $"policy {spec.Policy}");

    private static string Join(string target, params string?[] parts) => $"{target}: {string.Join(", ", parts.OfType<string>())}";
}
