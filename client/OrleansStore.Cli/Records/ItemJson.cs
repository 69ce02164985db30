using System.Text.Json;
using OrleansStore.Cli.Keys;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>Records in JSON, with the names that the HTTP interface uses.</summary>
internal static class ItemJson
{
    /// <summary>Writes a time as the HTTP interface does.</summary>
    public static string ShowTime(DateTimeOffset time) => new WallTime(time.ToUnixTimeMilliseconds()).ToString();

    public static void Write(Utf8JsonWriter json, StoreItem item, bool withValue)
    {
        json.WriteString("key"u8, KeyText.Encode(item.Key));
        json.WriteNumber("revision"u8, item.Revision.Value);
        json.WriteNumber("size"u8, item.ValueBytes);
        json.WriteString("contentType"u8, item.ContentType);
        if (item.ExpiresAt is { } end)
        {
            json.WriteString("expires"u8, ShowTime(end));
        }

        if (item.Lease is { } lease)
        {
            json.WriteString("lease"u8, lease.ToString());
        }

        if (withValue)
        {
            json.WriteBase64String("value"u8, item.Value.Span);
        }
    }
}
