using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>An error of the store (RFC 9457).</summary>
/// <param name="Code">The stable code.</param>
/// <param name="Detail">A description of the error. It contains no keys and no values.</param>
/// <param name="FailedGuard">The index of the guard that failed; null if the answer names none.</param>
internal sealed record Problem(ErrorCode Code, string Detail, int? FailedGuard)
{
    /// <summary>How many records there are; null if the answer does not say.</summary>
    public long? Count { get; init; }

    /// <summary>Reads problem details.</summary>
    /// <param name="body">The body of an answer.</param>
    /// <returns>Null if the body is not problem details or has an unknown code. The response then did not come from a compatible store.</returns>
    public static Problem? TryRead(ReadOnlySpan<byte> body)
    {
        string? code = null;
        string? detail = null;
        int? failedGuard = null;
        long? count = null;
        try
        {
            var reader = new Utf8JsonReader(body);
            JsonFields.Open(ref reader);
            while (JsonFields.Next(ref reader))
            {
                if (reader.ValueTextEquals("code"u8))
                {
                    code = JsonFields.Text(ref reader);
                }
                else if (reader.ValueTextEquals("detail"u8))
                {
                    detail = JsonFields.Text(ref reader);
                }
                else if (reader.ValueTextEquals("failedGuard"u8))
                {
                    failedGuard = ReadFailedGuard(ref reader);
                }
                else if (reader.ValueTextEquals("count"u8))
                {
                    count = (long)JsonFields.Number(ref reader, long.MaxValue);
                }
                else
                {
                    JsonFields.Skip(ref reader);
                }
            }
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for a string with an unpaired surrogate, which the JSON reader does not reject itself.
            return null;
        }

        return ProblemCodes.Parse(code) is { } known ? new Problem(known, detail ?? code!, failedGuard) { Count = count } : null;
    }

    private static int? ReadFailedGuard(ref Utf8JsonReader reader)
    {
        int? index = null;
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("index"u8))
            {
                index = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return index;
    }
}
