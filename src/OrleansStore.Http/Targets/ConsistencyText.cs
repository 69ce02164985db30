namespace OrleansStore.Http.Targets;

/// <summary>Parses the consistency parameter of a read or scan.</summary>
internal static class ConsistencyText
{
    public const string Parameter = "consistency";

    public const string Mistake = "consistency must be linearizable, bounded, eventual or uncommitted.";

    /// <summary>Parses the parameter. Returns null for an invalid value.</summary>
    public static ReadConsistency? Read(string? text) => text switch
    {
        null or "linearizable" => ReadConsistency.Linearizable,
        "bounded" => ReadConsistency.Bounded,
        "eventual" => ReadConsistency.Eventual,
        "uncommitted" => ReadConsistency.Uncommitted,
        _ => null,
    };
}
