using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The answer to a <see cref="CutRequest"/>. Only the list that its query asked for has items.</summary>
internal sealed record CutAnswer(CutStatus Status)
{
    public static readonly CutAnswer Unavailable = new(CutStatus.Unavailable);
    public static readonly CutAnswer Lost = new(CutStatus.Lost);
    public static readonly CutAnswer Compacted = new(CutStatus.Compacted);

    /// <summary>The revision of the state that was read.</summary>
    public Revision Revision { get; init; }

    /// <summary>Whether more prepared parts, records or changes follow.</summary>
    public bool HasMore { get; init; }

    public ImmutableArray<(PartId Id, ImmutableArray<Participant> Others)> Prepared { get; init; } = [];

    /// <summary>For each attempt of the request, whether the bucket had voted yes.</summary>
    public ImmutableArray<bool> Votes { get; init; } = [];

    public ImmutableArray<PackedRecord> Records { get; init; } = [];

    public ImmutableArray<ChangedKey> Changes { get; init; } = [];

    public WholeLog? Log { get; init; }
}
