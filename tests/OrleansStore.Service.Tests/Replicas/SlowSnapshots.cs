using OrleansStore.Consensus;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Snapshots so large that verifying one takes long; all of their bytes are zero.</summary>
/// <param name="time">The clock.</param>
/// <param name="verification">How long an opening takes.</param>
internal sealed class SlowSnapshots(TimeProvider time, TimeSpan verification) : ISnapshotStore
{
    public int Opened { get; private set; }

    /// <summary>What is there of a bucket.</summary>
    public Func<BucketId, SnapshotDescriptor?> Find { get; init; } = static _ => null;

    public SnapshotDescriptor? Newest(BucketId bucket) => Find(bucket);

    public IReadOnlyList<SnapshotDescriptor> List(BucketId bucket) => [];

    public async ValueTask<ISnapshotReader> OpenAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        await Task.Delay(verification, time, cancellationToken);
        Opened++;
        return new Zeros(snapshot);
    }

    public ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask RemoveAsync(BucketId bucket) => throw new NotSupportedException();

    private sealed class Zeros(SnapshotDescriptor descriptor) : ISnapshotReader
    {
        public SnapshotDescriptor Descriptor => descriptor;

        public ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask<int> ReadStoredAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
            new((int)Math.Min(buffer.Length, descriptor.SizeBytes - offset));

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
