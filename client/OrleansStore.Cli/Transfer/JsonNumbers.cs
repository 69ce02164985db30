using System.Globalization;
using System.Text.Json;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads whole numbers as other tools write them: <c>42</c>, <c>42.0</c>, <c>4.2e1</c>, or <c>"42"</c> as in the JSON form of protobuf.</summary>
internal static class JsonNumbers
{
    public static bool TryRead(JsonElement json, out ulong number)
    {
        number = 0;
        return json.ValueKind switch
        {
            JsonValueKind.Number => ulong.TryParse(json.GetRawText(), NumberStyles.Float, CultureInfo.InvariantCulture, out number),
            JsonValueKind.String => ulong.TryParse(json.GetString(), NumberStyles.None, CultureInfo.InvariantCulture, out number),
            _ => false,
        };
    }
}
