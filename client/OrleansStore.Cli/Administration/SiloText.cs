using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Administration;

/// <summary>Formats the silos of the topology as text.</summary>
internal static class SiloText
{
    public static string Summary(IReadOnlyList<SiloTopologyEntry> silos)
    {
        var moving = silos.Where(static silo => silo.MovesLeft > 0).Select(static silo => silo.Datacenter).Distinct().ToList();
        return $"{silos.Count(static silo => silo.Reachable)} of {silos.Count} silos respond; "
            + (moving.Count == 0 ? "no replica is moving" : $"replicas are moving in {string.Join(", ", moving)}");
    }

    public static IEnumerable<string> Lines(string headline, IReadOnlyList<SiloTopologyEntry> silos)
    {
        var table = new TextTable("silo", "datacenter", "state", "#replicas", "#leaders", "#records", "#free", "#requests/s", "#moves left", "address");
        foreach (var silo in silos)
        {
            string[] reported = silo.Reachable
                ? [$"{silo.Leaders}", ByteText.Of(silo.Bytes), silo.CapacityBytes > 0 ? ByteText.Of(silo.FreeBytes) : "?", $"{silo.RequestsPerSecond:F0}"]
                : ["?", "?", "?", "?"];
            var state = silo.Reachable ? silo.State : $"{silo.State}, unreachable";
            table.Add([silo.Name, silo.Datacenter, state, $"{silo.Replicas}", .. reported, $"{silo.MovesLeft}", silo.Address ?? "-"]);
        }

        var waits = silos.Where(static silo => silo.WaitsFor is not null).Select(static silo => $"{silo.Name}: {silo.WaitsFor}");
        return [.. waits.Prepend(headline).Select(TerminalText.Plain), "", .. table.Lines()];
    }
}
