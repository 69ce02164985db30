using System.Globalization;
using OrleansStore.Http.Problems;
using OrleansStore.Indexes;

namespace OrleansStore.Http.Targets;

/// <summary>The parameter in which a reader of documents states its version.</summary>
internal static class ReaderVersion
{
    public const string Parameter = "version";

    /// <summary>Returns null if the parameter is missing.</summary>
    /// <exception cref="ProblemException">It is invalid.</exception>
    public static DocumentVersion? Read(string? text) => text is null ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? new(number, number)
        : throw ProblemException.BadRequest($"{Parameter} must be a positive whole number.");
}
