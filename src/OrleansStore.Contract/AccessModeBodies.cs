namespace OrleansStore.Contract;

/// <summary>The access mode to set.</summary>
/// <param name="Mode"><c>off</c>, <c>audit</c> or <c>on</c>.</param>
internal sealed record AccessModeBody(string Mode);

/// <summary>The access mode.</summary>
/// <param name="Datacenter">The datacenter that responded.</param>
/// <param name="Mode">The mode that the responding process obeys: the stricter of its setting and the stored mode.</param>
/// <param name="StoredMode">The mode of the store: <c>off</c>, <c>audit</c> or <c>on</c>.</param>
/// <param name="Pending">The datacenters that are not known to have stored that mode.</param>
/// <param name="Warnings">Sentences for the operator.</param>
internal sealed record AccessModeAnswer(string Datacenter, string Mode, string StoredMode, IReadOnlyList<string> Pending, IReadOnlyList<string> Warnings);

/// <summary>The state of access control in the responding process.</summary>
/// <param name="Datacenter">The datacenter that responded.</param>
/// <param name="Mode">The mode that the responding process obeys: the stricter of its setting and the stored mode.</param>
/// <param name="StoredMode">The mode of the store: <c>off</c>, <c>audit</c> or <c>on</c>.</param>
/// <param name="Pending">The datacenters that are not known to have stored that mode.</param>
/// <param name="Warnings">Sentences for the operator.</param>
/// <param name="Since">The start of the process, or the last reset of its list.</param>
/// <param name="WouldRefuse">The requests that this process served but would refuse in mode <c>on</c>, the most frequent first.</param>
/// <param name="Omitted">The number of such requests that the list lacks, because it is full.</param>
/// <param name="TableAgeMs">The milliseconds since the process last confirmed its users and roles, if it ever did.</param>
internal sealed record AccessStatusAnswer(
    string Datacenter, string Mode, string StoredMode, IReadOnlyList<string> Pending, IReadOnlyList<string> Warnings, WallTime Since,
    IReadOnlyList<WouldRefuseEntry> WouldRefuse, long Omitted, long? TableAgeMs = null);

/// <summary>Similar requests that mode <c>on</c> would refuse. Unprintable bytes in its texts are written as <c>\xNN</c>.</summary>
/// <param name="Count">The number of requests.</param>
/// <param name="Operation">The operation of the last request.</param>
/// <param name="LastSeen">The time of the last request.</param>
/// <param name="User">The name of the callers' user, unless their credential was not accepted.</param>
/// <param name="Right">The right that they lack.</param>
/// <param name="Keyspace">The keyspace in which they lack it.</param>
/// <param name="Prefix">The longest common prefix of their keys.</param>
/// <param name="Reason">The explanation for the last request.</param>
internal sealed record WouldRefuseEntry(
    long Count, string Operation, WallTime LastSeen, string? User = null, string? Right = null, string? Keyspace = null, string? Prefix = null,
    string? Reason = null);
