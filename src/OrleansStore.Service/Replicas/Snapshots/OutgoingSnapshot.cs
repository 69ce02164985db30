using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Storage;
using OrleansStore.Storage.Snapshots;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>The bytes of a snapshot that is being sent. They always hold the whole state, so the receiver does not depend on the sender's tables.</summary>
internal sealed class OutgoingSnapshot : IAsyncDisposable
{
    private readonly ISnapshotStore _snapshots;
    private readonly BucketState? _state;
    private readonly GeneratedSnapshot? _generated;
    private ISnapshotReader? _stored;

    private OutgoingSnapshot(IReplicaStorage storage, SnapshotDescriptor snapshot, BucketState? state)
    {
        (_snapshots, _state) = (storage.Snapshots, state);
        if (state?.TakeView() is { } view)
        {
            var header = new SnapshotHeader(storage.Identity.StoreId, snapshot.Bucket, snapshot.Revision, snapshot.Metadata);
            _generated = new GeneratedSnapshot(header, StateEncoder.Measure(view), () => new StateEncoder(view).Write, SnapshotSender.WindowBytes);
        }

        Descriptor = _generated?.Descriptor ?? snapshot;
    }

    /// <summary>The snapshot as the receiver stores it.</summary>
    public SnapshotDescriptor Descriptor { get; }

    /// <summary>Pins the tables of a snapshot, if it has any.</summary>
    public static async Task<OutgoingSnapshot> CreateAsync(IReplicaStorage storage, SnapshotDescriptor snapshot) =>
        new(storage, snapshot, snapshot.TableMark == 0 ? null : await SnapshotContent.ReadAsync(storage, snapshot));

    /// <inheritdoc cref="ISnapshotReader.ReadStoredAsync"/>
    /// <remarks>The first call may have to read the whole snapshot.</remarks>
    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer)
    {
        if (_generated is not null)
        {
            return _generated.Read(offset, buffer.Span);
        }

        _stored ??= await _snapshots.OpenAsync(Descriptor, CancellationToken.None);
        return await _stored.ReadStoredAsync(offset, buffer, CancellationToken.None);
    }

    public ValueTask DisposeAsync()
    {
        _state?.Tables.Release();
        return _stored?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
