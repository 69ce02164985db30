namespace OrleansStore.Contract;

/// <summary>The disks that hold the blocks of files, as the datacenter that answers sees them.</summary>
/// <param name="Disks">The disks, by datacenter.</param>
/// <param name="Blocks">The blocks of all keyspaces. It is missing if they could not be counted.</param>
/// <param name="Problem">Why the blocks could not be counted.</param>
internal sealed record DisksAnswer(IReadOnlyList<DiskEntry> Disks, BlockCounts? Blocks = null, string? Problem = null);

/// <summary>The number of blocks in each state.</summary>
/// <param name="Total">All blocks, including those in the trash and in unfinished uploads.</param>
/// <param name="Bytes">The bytes of files in them, before compression and without copies.</param>
/// <param name="Degraded">The blocks older than a minute that have fewer copies within reach than their keyspace asks for.</param>
/// <param name="Damaged">The blocks that have no intact copy.</param>
/// <param name="Pending">The blocks that are waiting to be repaired or moved, and can be.</param>
internal sealed record BlockCounts(long Total, long Bytes, long Degraded, long Damaged, long Pending);

/// <summary>A disk.</summary>
/// <param name="Id">Its id: 16 hexadecimal digits.</param>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">The silo that serves it, or last served it.</param>
/// <param name="State"><c>active</c>; <c>draining</c>; <c>drained</c> when it is empty and can be taken out; or <c>lost</c>.</param>
/// <param name="Reachable">Whether it answers.</param>
/// <param name="CapacityBytes">The size of its volume.</param>
/// <param name="FreeBytes">The space that blocks may still use. It is missing for a disk that does not answer.</param>
/// <param name="BusyBytes">The bytes that it is reading or writing now.</param>
/// <param name="Blocks">The blocks that have a copy on it.</param>
/// <param name="BlockBytes">The bytes of files in these blocks, before compression.</param>
/// <param name="Failed">Whether a write or a sync has failed on it.</param>
/// <param name="ScrubPercent">How far its running scrub has come.</param>
/// <param name="ScrubbedAt">When its last scrub ended.</param>
internal sealed record DiskEntry(
    string Id, string Datacenter, string Silo, string State, bool Reachable, long CapacityBytes, long? FreeBytes = null, long? BusyBytes = null,
    long? Blocks = null, long? BlockBytes = null, bool Failed = false, int? ScrubPercent = null, WallTime? ScrubbedAt = null)
{
    public const string Active = "active";
    public const string Draining = "draining";
    public const string Drained = "drained";
    public const string Lost = "lost";
}

/// <summary>The progress or the result of a check of the files of a keyspace.</summary>
/// <param name="Id">Pass it as <c>id</c> to go on waiting for this check.</param>
/// <param name="Done">Whether the check has ended.</param>
/// <param name="Files">The files that it has seen.</param>
/// <param name="Blocks">The blocks that it has inspected.</param>
/// <param name="DegradedBlocks">How many of them can be read, but lack copies.</param>
/// <param name="FaultCount">The number of faults.</param>
/// <param name="Faults">The first 1,000 faults.</param>
internal sealed record FileCheckAnswer(
    string Id, bool Done, long Files, long Blocks, long DegradedBlocks, long FaultCount, IReadOnlyList<FileFaultEntry> Faults);

/// <summary>A fault that a check has found.</summary>
/// <param name="Kind"><c>damaged</c>, <c>unreachable</c>, <c>missing-blocks</c>, <c>two-owners</c> or <c>no-owner</c>.</param>
/// <param name="Content">The id of the content, with which the names of its files on the disks begin.</param>
/// <param name="Owner"><c>file</c>, <c>upload</c> or <c>trash</c>.</param>
/// <param name="Path">The path of the owner.</param>
/// <param name="Version">The revision of an old version of that file. It is omitted for the current file.</param>
internal sealed record FileFaultEntry(string Kind, string Content, string? Owner = null, string? Path = null, Revision? Version = null);
