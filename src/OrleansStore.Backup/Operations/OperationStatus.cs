using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Operations;

/// <summary>The state of a long operation at one moment.</summary>
/// <param name="Id">Its id: 16 hexadecimal digits.</param>
/// <param name="Kind">The kind of its work, such as <c>backup</c> or <c>restore</c>.</param>
/// <param name="Target">The name of its target, if it is known.</param>
/// <param name="Started">The time at which it began.</param>
internal sealed record OperationStatus(string Id, string Kind, string? Target, DateTimeOffset Started)
{
    public BackupId? Backup { get; init; }

    /// <summary>Whether a schedule has started it.</summary>
    public bool IsScheduled { get; init; }

    /// <summary>The failure of a call to the target that is being repeated; null if there is none.</summary>
    public string? Retrying { get; init; }

    /// <summary>The current step, such as <c>copying</c>.</summary>
    public string? Step { get; init; }

    /// <summary>The number of records that the step has processed.</summary>
    public long Records { get; init; }

    public long? TotalRecords { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The time at which it ended; null while it runs.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The reason why it failed; null unless it did.</summary>
    public StoreException? Error { get; init; }
}
