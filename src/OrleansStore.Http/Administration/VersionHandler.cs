using OrleansStore.Contract;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Administration;

/// <summary>Reports the releases that run the store and the feature level of its data, and finalizes an upgrade. Wakes no bucket.</summary>
internal static class VersionHandler
{
    public static Task ReadAsync(Exchange exchange) => AnswerAsync(exchange, new VersionRequest());

    /// <summary>Raises the data to the newest feature level now. The request is idempotent, so it needs no id.</summary>
    public static Task FinalizeAsync(Exchange exchange) => AnswerAsync(exchange, new FinalizeUpgradeRequest());

    private static async Task AnswerAsync(Exchange exchange, StoreRequest<StoreVersion> request)
    {
        exchange.ReadQuery();
        var version = await exchange.AdministerAsync(request);
        await Reply.JsonAsync(exchange, new VersionAnswer(
            version.Datacenter, version.Level, version.NewestLevel, version.CanGoBack,
            version.RisesAt is { } time ? new WallTime(time.ToUnixTimeMilliseconds()) : null, version.WaitsFor,
            [.. version.Datacenters.Select(static each => new VersionEntry(each.Name, each.Release, each.KnownLevel, each.DataLevel))]));
    }
}
