namespace OrleansStore;

/// <summary>The kind of a watch event. The values are part of the wire format: they are append-only, and 0 is never valid.</summary>
public enum WatchEventKind : byte
{
    /// <summary>The watch has started. It delivers every write that is acknowledged from now on.</summary>
    Open = 1,

    /// <summary>The changes of one revision of a bucket. Before <see cref="Listed"/>, the event carries initial records.</summary>
    Change = 2,

    /// <summary>All initial records have been delivered.</summary>
    Listed = 3,

    /// <summary>Everything up to the event's token has been delivered.</summary>
    Progress = 4,

    /// <summary>The watch cannot continue from its position: the history no longer reaches back to it, or the store was restored. The last event.</summary>
    Compacted = 5,

    /// <summary>
    /// This datacenter is stopping, or can no longer prove that no change is missed. This is the last event of the watch. Another datacenter can resume from
    /// the last token.
    /// </summary>
    /// <remarks>The .NET clients resume by themselves, and deliver this event only with <see cref="WatchRequest.ReportOutages"/>.</remarks>
    Unavailable = 6,
}
