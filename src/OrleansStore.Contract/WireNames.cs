using System.Text.Json;

namespace OrleansStore.Contract;

/// <summary>The names that the HTTP API uses for the members of enums.</summary>
internal static class WireNames
{
    public const string Quorum = "quorum";
    public const string AllSynchronous = "all-sync";
    public const string LeaderReads = "leader";
    public const string LocalReads = "local";

    // Codes from 100 upwards describe the environment of a process. They are never sent.
    private static readonly Dictionary<ErrorCode, string> ErrorNames = Enum.GetValues<ErrorCode>()
        .Where(static code => code < ErrorCode.StorageFailed)
        .ToDictionary(static code => code, static code => JsonNamingPolicy.KebabCaseLower.ConvertName(code.ToString()));

    private static readonly Dictionary<string, ErrorCode> ErrorCodes = ErrorNames.ToDictionary(static pair => pair.Value, static pair => pair.Key);

    private static readonly Dictionary<string, OperationOutcome> Outcomes = Enum.GetValues<OperationOutcome>()
        .Where(static outcome => outcome != OperationOutcome.RangeDeleted)
        .ToDictionary(Of);

    /// <summary>Returns the <c>code</c> of a problem, such as <c>not-found</c>; null for an error that is never sent.</summary>
    public static string? Of(ErrorCode code) => ErrorNames.GetValueOrDefault(code);

    /// <summary>Parses the <c>code</c> of a problem; null if this release does not know it.</summary>
    public static ErrorCode? ParseErrorCode(string? name) => name is not null && ErrorCodes.TryGetValue(name, out var code) ? code : null;

    public static string Of(OperationOutcome outcome) => outcome switch
    {
        OperationOutcome.Created => "created",
        OperationOutcome.Replaced => "replaced",
        OperationOutcome.Deleted or OperationOutcome.RangeDeleted => "deleted",
        OperationOutcome.Missing => "missing",
        OperationOutcome.Read => "read",
        OperationOutcome.Incremented => "incremented",
        OperationOutcome.Waiting => "waiting",
        _ => "unknown",
    };

    /// <exception cref="MalformedJsonException">This release does not know the outcome.</exception>
    public static OperationOutcome ParseOutcome(string name) =>
        Outcomes.TryGetValue(name, out var outcome) ? outcome : throw new MalformedJsonException($"'{name}' is not the outcome of an operation.");

    /// <summary>Parses the setting <c>acknowledge</c>. A name from a later release counts as the default.</summary>
    public static Acknowledgement? ParseAcknowledgement(string? name) =>
        name switch { null => null, AllSynchronous => Acknowledgement.AllSynchronous, _ => Acknowledgement.Quorum };

    /// <summary>Parses the setting <c>reads</c>. A name from a later release counts as the default.</summary>
    public static ReadPolicy? ParseReadPolicy(string? name) => name switch { null => null, LocalReads => ReadPolicy.Local, _ => ReadPolicy.Leader };

    public static string Of(CompareOperator op) =>
        op switch { CompareOperator.Equal => "=", CompareOperator.NotEqual => "!=", CompareOperator.Less => "<", _ => ">" };

    /// <exception cref="MalformedJsonException">The text is not an operator.</exception>
    public static CompareOperator ParseOperator(string name) => name switch
    {
        "=" => CompareOperator.Equal,
        "!=" => CompareOperator.NotEqual,
        "<" => CompareOperator.Less,
        ">" => CompareOperator.Greater,
        _ => throw new MalformedJsonException("The operator must be one of =, !=, < and >."),
    };
}
