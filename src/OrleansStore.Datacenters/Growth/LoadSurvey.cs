using System.Text.Json;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Wire;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Exchanges the <see cref="SiloLoad"/> of silos.</summary>
internal static class LoadSurvey
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    public static void Serve(BucketSilo local) =>
        local.SiloCalls.Handle(SiloTopic.Load, _ => Task.FromResult(JsonSerializer.SerializeToUtf8Bytes(local.MeasureLoad(), SiloJson.Default.SiloLoad)));

    /// <summary>Returns the reports of those silos that answer.</summary>
    public static async Task<Dictionary<SiloId, SiloLoad>> AskAsync(BucketSilo local, IEnumerable<StoreSilo> silos)
    {
        Dictionary<SiloId, SiloLoad> loads = [];
        foreach (var (silo, call) in silos.Select(silo => (silo.Id, local.SiloCalls.CallAsync(silo.Id, SiloTopic.Load, [], CallTimeout))).ToList())
        {
            if (await call is (var body, null))
            {
                loads.Add(silo, JsonSerializer.Deserialize(body.Span, SiloJson.Default.SiloLoad)!);
            }
        }

        return loads;
    }
}
