using System.Collections.Immutable;

namespace OrleansStore.Files.Copies;

/// <summary>Gives orders to the disks of all datacenters. It knows nothing of records. Safe for concurrent use.</summary>
/// <remarks>A method throws <see cref="StoreException"/> with <see cref="ErrorCode.Unavailable"/> if the disk does not answer.</remarks>
internal interface IDiskControl
{
    /// <summary>The disks that have reported since this process started.</summary>
    /// <remarks>The first use of any method or of this property makes the process connect to the disks. So a store without files should not use them.</remarks>
    ImmutableArray<DiskReport> Reports { get; }

    /// <summary>The disks of this process. Unlike the other members, this does not make it connect.</summary>
    ImmutableArray<DiskReport> LocalReports { get; }

    /// <summary>Produces the answer of this process to <see cref="AskSilosAsync"/>, of at most 1 MiB. It must not block.</summary>
    Func<byte[]>? SiloAnswer { get; set; }

    /// <summary>Waits up to a few seconds for the first reports after this process has begun to connect. Later calls return at once.</summary>
    ValueTask ConnectAsync(CancellationToken cancellationToken);

    /// <summary>Returns the answers of all silos of the store, including this one. Those that stay silent for two seconds are left out.</summary>
    ValueTask<ImmutableArray<ReadOnlyMemory<byte>>> AskSilosAsync(CancellationToken cancellationToken);

    /// <summary>As <see cref="AskSilosAsync"/>, but returns the encoded reports of their health and traffic.</summary>
    ValueTask<ImmutableArray<ReadOnlyMemory<byte>>> CollectSiloReportsAsync(CancellationToken cancellationToken);

    /// <summary>Has a disk of this process refuse or accept new copies. Any other disk is ignored.</summary>
    void SetDraining(DiskId disk, bool isDraining);

    /// <summary>Has a disk begin a scrub.</summary>
    ValueTask ScrubAsync(DiskId disk, CancellationToken cancellationToken);

    /// <summary>Has a disk fetch a block from its copies, verify it and sync it. Frames may come from different copies.</summary>
    /// <remarks>With <paramref name="asIs"/>, a frame that is damaged in all copies is stored as it is.</remarks>
    /// <exception cref="StoreException"><see cref="ErrorCode.FileDamaged"/>: a frame is bad in all copies; <see cref="ErrorCode.DiskFull"/>.</exception>
    ValueTask FetchAsync(BlockHome home, BlockRecord block, DiskId target, CopyId copy, bool asIs, CancellationToken cancellationToken);

    /// <summary>Has a disk read a copy, and returns whether it is there and whole.</summary>
    ValueTask<bool> VerifyAsync(BlockHome home, BlockRecord block, BlockCopy copy, CancellationToken cancellationToken);

    /// <summary>Has a disk delete copies that have left their records, or that can never be named. A copy that is not there is ignored.</summary>
    ValueTask DropAsync(BlockHome home, DiskId disk, ImmutableArray<CopyId> copies, CancellationToken cancellationToken);
}
