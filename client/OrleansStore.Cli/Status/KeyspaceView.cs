namespace OrleansStore.Cli.Status;

/// <summary>A keyspace in the status of one datacenter.</summary>
internal sealed record KeyspaceView(
    string Name, int Buckets, string Primary, string State, string Policy, int Led, int WithoutMajority, IReadOnlyList<string> Unreachable,
    bool FollowsCallers = false)
{
    /// <summary>A description of the keyspace's problem and its remedy, or null if it has none.</summary>
    public string? Trouble =>
        State == "deleting" ? $"is being deleted; if that has stopped, repeat: ostore keyspace delete {Name}"
        : WithoutMajority > 0 ? $"takes no writes in {WithoutMajority} of {Buckets} buckets: bring back {(Unreachable.Count > 0 ? string.Join(", ", Unreachable) : "the datacenters that are down")}"
        : Unreachable.Count > 0 ? $"goes on without {string.Join(", ", Unreachable)}"
        : null;

    public static string Describe(string? primary, bool followsCallers) => $"{primary ?? "ring"}{(followsCallers ? ", follows callers" : "")}";
}
