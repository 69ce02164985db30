using System.Text.Json;
using System.Text.Unicode;

namespace OrleansStore.Cli.Records;

/// <summary>The rules for a value that was changed in an editor.</summary>
internal static class EditedText
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };
    private static readonly JsonDocumentOptions WithComments = Strict with { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Returns whether an editor would keep the bytes of a value.</summary>
    public static bool IsText(ReadOnlySpan<byte> value) => Utf8.IsValid(value) && !value.Contains((byte)0);

    /// <summary>Removes the line break that editors add to the last line, unless the value had one. A counter such as <c>5</c> must stay a number.</summary>
    public static ReadOnlyMemory<byte> TrimAddedLineBreak(ReadOnlySpan<byte> original, ReadOnlyMemory<byte> edited) =>
        original.EndsWith("\n"u8) ? edited : edited.Span.EndsWith("\r\n"u8) ? edited[..^2] : edited.Span.EndsWith("\n"u8) ? edited[..^1] : edited;

    /// <summary>Returns whether a value is JSON by its content type, or else is a JSON object or array.</summary>
    public static bool IsJson(ReadOnlyMemory<byte> value, string? contentType) =>
        contentType?.Split(';')[0].TrimEnd().EndsWith("json", StringComparison.OrdinalIgnoreCase) == true
        || (value.Span.IndexOfAny("{["u8) >= 0 && FindError(value, WithComments) is null && value.Span.TrimStart(" \t\r\n"u8)[0] != '"');

    /// <summary>Returns why a new version of a JSON value is invalid, or null. Comments and trailing commas are allowed if the old version has some.</summary>
    public static string? FindJsonError(ReadOnlyMemory<byte> original, ReadOnlyMemory<byte> edited) =>
        FindError(edited, FindError(original, Strict) is not null && FindError(original, WithComments) is null ? WithComments : Strict);

    private static string? FindError(ReadOnlyMemory<byte> json, JsonDocumentOptions options)
    {
        try
        {
            JsonDocument.Parse(json, options).Dispose();
            return null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // The parser counts lines from 0, and editors from 1.
            var reason = error.Message.Split(" LineNumber:")[0].Replace(" Change the reader options.", "", StringComparison.Ordinal);
            return error is JsonException { LineNumber: { } line } ? $"Line {line + 1}: {reason}" : reason;
        }
    }
}
