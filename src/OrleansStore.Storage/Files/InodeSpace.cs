namespace OrleansStore.Storage.Files;

/// <summary>The inodes of a volume, and their reserve. Every file and folder takes one.</summary>
/// <param name="Available">The inodes that this process may still use.</param>
/// <param name="Total">All inodes; 0 if the file system has no limit or does not report it.</param>
internal readonly record struct InodeSpace(long Available, long Total)
{
    public bool IsLimited => Total > 0;

    /// <summary>The inodes that blocks leave to the log and the snapshots: 2 %, from 2,048 to 200,000, and a quarter at most.</summary>
    public long Reserve => Math.Min(Math.Clamp(Total / 50, 2048, 200_000), Total / 4);

    /// <summary>The inodes below which records are refused too, so that deletions and a restart still find some.</summary>
    public long LogReserve => Math.Min(Reserve / 8, 256);

    /// <summary>Whether operators should be warned.</summary>
    public bool IsLow => Available < 2 * Reserve;
}
