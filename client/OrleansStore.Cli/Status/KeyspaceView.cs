namespace OrleansStore.Cli.Status;

/// <summary>A keyspace in the JSON output of <c>ostore status</c>.</summary>
internal sealed record KeyspaceView(
    string Name, int Buckets, string Primary, string State, string Policy, int Led, int WithoutMajority, IReadOnlyList<string> Unreachable,
    bool FollowsCallers, string? Trouble)
{
    /// <summary>Describes the primary of a keyspace for a table.</summary>
    public static string Describe(string? primary, bool followsCallers) => $"{primary ?? "ring"}{(followsCallers ? ", follows callers" : "")}";
}
