using OrleansStore.Files.Copies;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>How far the blocks on the disks of a datacenter are encrypted.</summary>
/// <param name="Plaintext">The copies in plaintext on the disks that have been counted.</param>
/// <param name="IsCounted">Whether those are all disks of the datacenter.</param>
/// <param name="Problem">Why the work cannot end by itself, or null.</param>
internal readonly record struct BlockEncryption(PlaintextCount Plaintext, bool IsCounted, string? Problem)
{
    public bool IsComplete => IsCounted && Plaintext.Copies == 0;
}
