using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Observation;

/// <summary>Reports the releases that run the store and the feature level of its data, and finalizes an upgrade. Wakes no bucket.</summary>
internal static class VersionHandler
{
    /// <summary>GET and HEAD.</summary>
    public static Task ReadAsync(Exchange exchange) => AnswerAsync(exchange, exchange.Facade.Store.GetVersionAsync);

    /// <summary>POST: raises the data to the newest feature level now. It is idempotent, so it needs no id.</summary>
    public static Task FinalizeAsync(Exchange exchange) =>
        AnswerAsync(exchange, () => exchange.Facade.Store.FinalizeUpgradeAsync(exchange.Http.RequestAborted));

    private static async Task AnswerAsync(Exchange exchange, Func<ValueTask<StoreVersion>> ask)
    {
        if (!QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, await ask(), static (reply, version) => Write(reply.Writer, version));
    }

    private static void Write(Utf8JsonWriter writer, StoreVersion version)
    {
        writer.WriteStartObject();
        writer.WriteString("datacenter"u8, version.Datacenter);
        writer.WriteNumber("formatLevel"u8, version.Level);
        writer.WriteNumber("newestLevel"u8, version.NewestLevel);
        writer.WriteBoolean("canGoBack"u8, version.CanGoBack);
        writer.WriteString("risesAt"u8, version.RisesAt is { } time ? new WallTime(time.ToUnixTimeMilliseconds()).ToString() : null);
        writer.WriteString("waitsFor"u8, version.WaitsFor);
        writer.WriteStartArray("datacenters"u8);
        foreach (var datacenter in version.Datacenters)
        {
            writer.WriteStartObject();
            writer.WriteString("name"u8, datacenter.Name);
            writer.WriteString("release"u8, datacenter.Release);
            WriteLevel(writer, "knownLevel"u8, datacenter.KnownLevel);
            WriteLevel(writer, "dataLevel"u8, datacenter.DataLevel);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static void WriteLevel(Utf8JsonWriter writer, ReadOnlySpan<byte> name, ushort? level)
    {
        if (level is { } number)
        {
            writer.WriteNumber(name, number);
        }
        else
        {
            writer.WriteNull(name);
        }
    }
}
