using System.Globalization;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Problems;
using OrleansStore.Indexes;

namespace OrleansStore.Http.Collections;

/// <summary>The parameter in which a reader of documents states its version.</summary>
internal static class ReaderVersion
{
    public const string Parameter = "version";

    public static ApiParameter Description { get; } = new(
        Parameter, "The `$version` that the caller writes. A newer document is refused unless its `$compatibleWith` allows that version.",
        Schema: "'type':'integer','minimum':1");

    /// <summary>Returns null if the parameter is missing.</summary>
    /// <exception cref="ProblemException">It is invalid.</exception>
    public static DocumentVersion? Read(string? text) => text is null ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? new(number, number)
        : throw ProblemException.BadRequest($"{Parameter} must be a positive whole number.");
}
