using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

/// <summary>Names the service and links to the rest of the API.</summary>
/// <param name="Service">Always <c>OrleansStore</c>.</param>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="Links">The paths of the main resources.</param>
internal sealed record RootAnswer(string Service, string Datacenter, RootLinks Links);

/// <summary>The paths of the main resources.</summary>
internal sealed record RootLinks(string Keys, string Status, string Ready, string Live, string Metrics, string Openapi, string? Console = null);

/// <summary>The process answers requests.</summary>
/// <param name="Status">Always <c>live</c>.</param>
internal sealed record LiveAnswer(string Status);

/// <summary>The datacenter is ready for requests.</summary>
/// <param name="Status">Always <c>ready</c>.</param>
/// <param name="Reasons">Warnings.</param>
internal sealed record ReadyAnswer(string Status, IReadOnlyList<ReasonEntry> Reasons);

/// <summary>A warning, or a reason why a datacenter is not ready for requests.</summary>
/// <param name="Code">A stable code for programs.</param>
/// <param name="Detail">A description for people.</param>
/// <param name="Blocking">Whether the datacenter is not ready because of it.</param>
internal sealed record ReasonEntry(string Code, string Detail, bool Blocking);

/// <summary>The members that the answer to an ok-to-stop probe has with both status 200 and status 503.</summary>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="BucketCount">How many buckets would lose their majority.</param>
/// <param name="Buckets">The first 100 of those buckets.</param>
/// <param name="Obstacles">The reasons against stopping; empty if the datacenter may be stopped.</param>
/// <param name="Silo">The silo that answers, if a datacenter has added silos. The answer is then only about this silo.</param>
internal record StopReport(string Datacenter, int BucketCount, IReadOnlyList<ulong> Buckets, IReadOnlyList<ObstacleEntry> Obstacles, string? Silo = null);

/// <summary>The datacenter may be stopped.</summary>
/// <param name="Status">Always <c>ok-to-stop</c>.</param>
/// <param name="Detail">Advice for the operator.</param>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="BucketCount">How many buckets would lose their majority.</param>
/// <param name="Buckets">The first 100 of those buckets.</param>
/// <param name="Obstacles">Always empty.</param>
/// <param name="Silo">The silo that answers, if a datacenter has added silos. The answer is then only about this silo.</param>
internal sealed record OkToStopAnswer(
    string Status, string Detail, string Datacenter, int BucketCount, IReadOnlyList<ulong> Buckets, IReadOnlyList<ObstacleEntry> Obstacles, string? Silo = null)
    : StopReport(Datacenter, BucketCount, Buckets, Obstacles, Silo);

/// <summary>A reason why a datacenter must not be stopped.</summary>
/// <param name="Code">A stable code for programs.</param>
/// <param name="Datacenter">The other datacenter that cannot take over, or null if the obstacle concerns no particular one.</param>
/// <param name="Buckets">How many buckets it concerns.</param>
/// <param name="Detail">A description for people.</param>
internal sealed record ObstacleEntry(string Code, string? Datacenter, int Buckets, string Detail);

/// <summary>One datacenter's view of the store.</summary>
/// <param name="Datacenter">Its name.</param>
/// <param name="StoreId">The id of the store, or null before the store is created.</param>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Datacenters">All datacenters of the store.</param>
/// <param name="Links">Its links to the other datacenters.</param>
/// <param name="Buckets">The buckets.</param>
/// <param name="Ready">Whether it is ready for requests.</param>
/// <param name="Reasons">Warnings, and the reasons why it is not ready.</param>
/// <param name="Keyspaces">The keyspaces other than the default one, if there are any.</param>
/// <param name="Engine">The engine that hosts its buckets, or null if the application did not name it.</param>
/// <param name="Silo">The silo that answers, if a datacenter has added silos. The links and the states of the buckets are then its own.</param>
internal sealed record StatusAnswer(
    string Datacenter,
    string? StoreId,
    ulong Epoch,
    [property: JsonPropertyOrder(1)] IReadOnlyList<DatacenterEntry> Datacenters,
    [property: JsonPropertyOrder(3)] IReadOnlyList<LinkEntry> Links,
    [property: JsonPropertyOrder(5)] IReadOnlyList<BucketEntry> Buckets,
    bool Ready,
    IReadOnlyList<ReasonEntry> Reasons,
    [property: JsonPropertyOrder(2)] IReadOnlyList<KeyspaceHealthEntry>? Keyspaces = null,
    [property: JsonPropertyOrder(4), JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Engine = null,
    string? Silo = null);

/// <summary>A datacenter of the store.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its relative share of the buckets.</param>
/// <param name="Silos">The names of its silos, if any datacenter has added silos.</param>
internal sealed record DatacenterEntry(int Id, string Name, uint Weight, IReadOnlyList<string>? Silos = null);

/// <summary>A link to another silo.</summary>
/// <param name="Peer">The name of the other silo. The founding silo of a datacenter has the datacenter's name.</param>
/// <param name="State"><c>up</c>, <c>down</c> or <c>refused</c>.</param>
/// <param name="Reason">Why the link is not up, or null if it is up.</param>
/// <param name="RoundTripMs">The round-trip time, or null if it was not measured.</param>
/// <param name="SkewMs">How far the peer's clock is ahead, or null if that was not measured.</param>
/// <param name="QueuedBytes">The number of bytes waiting to be sent.</param>
/// <param name="Refused">How many messages were refused because the queue was full.</param>
/// <param name="SentBytes">The number of bytes sent.</param>
/// <param name="ReceivedBytes">The number of bytes received.</param>
internal sealed record LinkEntry(
    string Peer, string State, string? Reason, double? RoundTripMs, double? SkewMs, long QueuedBytes, long Refused, long SentBytes, long ReceivedBytes);

/// <summary>A bucket, as one datacenter sees it.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Primary">The datacenter that should lead it.</param>
/// <param name="Leader">The datacenter that leads it, or null if this datacenter does not know, as for a sleeping bucket.</param>
/// <param name="Term">The Raft term.</param>
/// <param name="Commit">The last entry known to be committed.</param>
/// <param name="Applied">The last entry applied; 0 while the bucket is not in memory.</param>
/// <param name="State">The state of the replica in this datacenter.</param>
/// <param name="Replicas">The datacenters that have a replica.</param>
internal sealed record BucketEntry(
    ulong Id, string Primary, string? Leader, ulong Term, ulong Commit, ulong Applied, string State, IReadOnlyList<string> Replicas);

/// <summary>A keyspace, as one datacenter sees it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its number.</param>
/// <param name="Buckets">How many buckets it has.</param>
/// <param name="Primary">The datacenter that should lead its buckets, or <c>ring</c> if the leaders are spread.</param>
/// <param name="State"><c>active</c> or <c>deleting</c>.</param>
/// <param name="Policy">Its settings as text, such as <c>synchronous=dc1,dc2 default-ttl=30s</c>.</param>
/// <param name="Led">How many of its buckets this datacenter leads.</param>
/// <param name="WithoutMajority">How many of its buckets have no majority that this datacenter can reach.</param>
/// <param name="Unreachable">The silos that hold its replicas and cannot be reached.</param>
/// <param name="FollowsCallers">Whether the primary moves to the datacenter that gets most requests.</param>
/// <param name="Grows">True if it is a growing keyspace. It then has at least 64 buckets, and only those in use are counted here.</param>
internal sealed record KeyspaceHealthEntry(
    string Name,
    uint Id,
    int Buckets,
    string Primary,
    string State,
    [property: JsonPropertyOrder(1)] string Policy,
    [property: JsonPropertyOrder(2)] int Led,
    [property: JsonPropertyOrder(3)] int WithoutMajority,
    [property: JsonPropertyOrder(4)] IReadOnlyList<string> Unreachable,
    bool FollowsCallers = false,
    bool? Grows = null);
