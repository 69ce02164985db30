using System.Collections.Immutable;

namespace OrleansStore.Files.Copies;

/// <summary>A block that enough disks have synced, but that no record names yet.</summary>
/// <param name="Record">The block with the copies that are synced.</param>
/// <param name="LateCopies">The further copies that were under way and then were synced too; null if none was under way. The task never fails.</param>
internal sealed record StoredBlock(BlockRecord Record, Task<ImmutableArray<BlockCopy>>? LateCopies);
