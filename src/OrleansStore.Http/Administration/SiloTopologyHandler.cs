using System.Collections.Immutable;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;

namespace OrleansStore.Http.Administration;

/// <summary>Shows and changes the silos of the topology. Repeating a change is harmless, so it needs no id.</summary>
internal static class SiloTopologyHandler
{
    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, ToAnswer(await exchange.AdministerAsync(new SiloTopologyRequest())));
    }

    public static async Task ChangeAsync(Exchange exchange, SiloChangeKind kind)
    {
        var isDryRun = exchange.ReadQuery("dry-run").StrictFlag(0, "dry-run");
        ProblemException.ThrowIfAny(await TopologyHandler.RefuseUnusedInputAsync(exchange, "silo", "dry-run=true"));
        await Reply.JsonAsync(exchange, ToAnswer(await exchange.AdministerAsync(new ChangeSiloRequest(new SiloChange(NameOf(exchange), kind, isDryRun)))));
    }

    /// <summary>Returns the name in <c>/v1/silos/{name}/</c>.</summary>
    public static string NameOf(Exchange exchange) => Uri.UnescapeDataString(exchange.Target.Path.ToString().Split('/')[3]);

    private static SiloTopologyAnswer ToAnswer(ImmutableArray<SiloStatus> silos) => new([.. silos.Select(ToEntry)]);

    private static SiloTopologyEntry ToEntry(SiloStatus silo) => new(
        silo.Id.Value, silo.Name, silo.Datacenter, silo.State, silo.IsReachable, silo.Replicas, silo.Leaders, silo.MovesLeft, silo.Bytes, silo.CapacityBytes,
        silo.FreeBytes, silo.ReceivedBytes, Math.Round(silo.RequestsPerSecond, 1), silo.Address, silo.WaitsFor);
}
