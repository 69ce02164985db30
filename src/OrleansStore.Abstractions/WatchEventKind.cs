namespace OrleansStore;

/// <summary>What a watch tells. The values stand on the wire: append only, 0 is never valid.</summary>
public enum WatchEventKind : byte
{
    /// <summary>The watch has begun: whatever is acknowledged from now on is told.</summary>
    Open = 1,

    /// <summary>One revision of a bucket changed something; or, before <see cref="Listed"/>, records that were there.</summary>
    Change = 2,

    /// <summary>All initial records have been delivered.</summary>
    Listed = 3,

    /// <summary>Everything up to the event's token has been delivered.</summary>
    Progress = 4,

    /// <summary>The watch cannot continue from its position: the history no longer reaches back to it, or the store was restored. The last event.</summary>
    Compacted = 5,

    /// <summary>This datacenter cannot prove any more that nothing is missed, or it stops. The last event of the watch; another datacenter goes on from the last token.</summary>
    /// <remarks>The .NET clients resume by themselves, and deliver this event only with <see cref="WatchRequest.ReportOutages"/>.</remarks>
    Unavailable = 6,
}
