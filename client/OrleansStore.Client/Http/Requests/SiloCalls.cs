using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for the silos of the topology.</summary>
internal static class SiloCalls
{
    public static JsonCall<SiloTopologyAnswer> List() =>
        new(new("silo-topology", HttpMethod.Get, "/v1/topology/silos"), static (_, body) => ContractJson.Read<SiloTopologyAnswer>(body));

    public static MembershipCall<SiloTopologyAnswer> Change(string name, string action, bool isDryRun) => new(
        new("change-silo", HttpMethod.Post, $"/v1/silos/{Uri.EscapeDataString(name)}/{action}{(isDryRun ? "?dry-run=true" : "")}"),
        static (_, body) => ContractJson.Read<SiloTopologyAnswer>(body));

    public static JsonCall<SiloStopAnswer> AdviseStop(string name) => new StopAdviceCall(name);

    private sealed class StopAdviceCall(string name) : JsonCall<SiloStopAnswer>(
        new("silo-ok-to-stop", HttpMethod.Get, $"/v1/silos/{Uri.EscapeDataString(name)}/stop-advice"),
        static (_, body) => ContractJson.Read<SiloStopAnswer>(body))
    {
        // Every endpoint asks the same silo to count its blocks, so a second attempt would only compete with the first.
        public override bool AwaitsSlowAnswer => true;
    }
}
