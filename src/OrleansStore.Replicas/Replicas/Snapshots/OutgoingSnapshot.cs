using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Storage;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>The bytes of a snapshot that is being sent. They always hold the whole state, so the receiver does not depend on the sender's tables.</summary>
internal sealed class OutgoingSnapshot : IAsyncDisposable
{
    private readonly ISnapshotStore _snapshots;
    private readonly TablePin? _pin;
    private readonly GeneratedSnapshot? _generated;
    private ISnapshotReader? _stored;

    private OutgoingSnapshot(IReplicaStorage storage, SnapshotDescriptor snapshot, BucketView? view, TablePin? pin)
    {
        (_snapshots, _pin) = (storage.Snapshots, pin);
        if (view is not null)
        {
            var header = new SnapshotHeader(storage.Identity.StoreId, snapshot.Bucket, snapshot.Revision, snapshot.Metadata);
            _generated = new GeneratedSnapshot(header, StateEncoder.Measure(view), () => new StateEncoder(view).Write, SnapshotSender.WindowBytes);
        }

        Descriptor = _generated?.Descriptor ?? snapshot;
    }

    /// <summary>The snapshot as the receiver stores it.</summary>
    public SnapshotDescriptor Descriptor { get; }

    /// <summary>Pins the tables of a snapshot, if it has any.</summary>
    public static async Task<OutgoingSnapshot> CreateAsync(IReplicaStorage storage, SnapshotDescriptor snapshot)
    {
        var state = snapshot.TableMark == 0 ? null : await SnapshotContent.ReadAsync(storage, snapshot);
        var pin = state?.Tables.Pin();
        var view = state?.TakeView();
        state?.Tables.Release();
        return new(storage, snapshot, view, pin);
    }

    /// <summary>Takes over a state that is not saved, and its pin.</summary>
    public static OutgoingSnapshot Of(IReplicaStorage storage, BucketId bucket, SnapshotOrder unsaved) =>
        new(storage, new SnapshotDescriptor(bucket, unsaved.View.Revision, unsaved.Metadata, 0), unsaved.View, unsaved.Basis);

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
        _pin?.Dispose();
        return _stored?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
