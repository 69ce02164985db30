using System.Globalization;
using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Status;

/// <summary>One process of the store in <c>ostore status</c>, whether or not it is among the endpoints.</summary>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">Its name; null if the datacenter has sent no report.</param>
/// <param name="Reasons">Its warnings, and the reasons why it is not ready.</param>
/// <param name="Protection">Null if it has sent no report.</param>
internal sealed record SiloView(string Datacenter, string? Silo, IReadOnlyList<ReasonEntry> Reasons, ProtectionEntry? Protection)
{
    public IReadOnlyList<WorkerEntry> Workers { get; init; } = [];

    public TablesEntry? Tables { get; init; }

    public bool HasReported { get; init; } = true;

    public string Name => NameOf(Datacenter, Silo);

    public static string NameOf(string datacenter, string? silo) => silo is null || silo == datacenter ? datacenter : $"{datacenter} ({silo})";

    /// <summary>Merges the reports of all endpoints. Every silo of the topology gets at least one entry.</summary>
    public static List<SiloView> Collect(IReadOnlyList<EndpointStatus> endpoints) =>
    [
        .. endpoints.Where(static each => each.Status is not null).GroupBy(static each => each.Status!.StoreId).SelectMany(static store =>
        {
            var reported = store.SelectMany(static each => each.Silos).OrderBy(static silo => silo.Protection is null)
                .DistinctBy(static silo => (silo.Datacenter, silo.Silo))
                .Select(static silo =>
                    new SiloView(silo.Datacenter, silo.Silo, silo.Reasons, silo.Protection) { Workers = silo.Workers ?? [], Tables = silo.Tables })
                .ToList();
            var silent = store.MaxBy(static each => each.Status!.Epoch)!.Status!.Datacenters.SelectMany(datacenter =>
                FindSilent(datacenter, reported).Select(silo => new SiloView(datacenter.Name, silo, [], null) { HasReported = false }));
            return reported.Concat(silent).OrderBy(static silo => silo.Datacenter, StringComparer.Ordinal);
        }),
    ];

    public static TextTable Table(IEnumerable<SiloView> silos)
    {
        var table = new TextTable("datacenter", "encryption", "backups", "access", "clients", "certificates until", "release", "heap");
        foreach (var view in silos)
        {
            var (name, own) = (view.Name, view.Protection);
            if (own is null)
            {
                table.Add(name, "?", "?", "?", "?", "?", "?", "no report");
                continue;
            }

            table.Add(
                name,
                own.Encryption,
                own.EncryptsBackups switch { true => "encrypted", false => "plaintext", null => "-" },
                own.Access,
                own.RequiresClientCertificate ? "mutual TLS" : own.Tls ? "TLS" : "no TLS",
                own.CertificateExpiry is { } end
                    ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds).ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture)
                    : "-",
                own.Release,
                own.MemoryLimitBytes is { } limit ? $"{ByteText.Of(own.MemoryUsedBytes)} of {ByteText.Of(limit)}" : "?");
        }

        return table;
    }

    // Processes that share a database are one silo of the topology, and report under names of their own.
    private static IEnumerable<string?> FindSilent(DatacenterEntry datacenter, List<SiloView> reported) =>
        datacenter.Silos is { Count: > 1 } names ? names.Except(reported.Select(static silo => silo.Silo))
        : reported.Exists(silo => silo.Datacenter == datacenter.Name) ? []
        : [null];
}
