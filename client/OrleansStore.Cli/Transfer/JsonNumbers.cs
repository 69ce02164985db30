using System.Globalization;
using System.Text.Json;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads whole numbers as other tools write them: <c>42</c>, <c>42.0</c>, <c>4.2e1</c>, or <c>"42"</c> as in the JSON form of protobuf.</summary>
internal static class JsonNumbers
{
    /// <exception cref="FormatException">The value is not a whole number from 0 to <paramref name="max"/>.</exception>
    public static long Read(JsonElement json, long max = long.MaxValue) => TryRead(json, out var number) && number <= (ulong)max
        ? (long)number
        : throw new FormatException($"{json.GetRawText()} is not a whole number from 0 to {max}");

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
