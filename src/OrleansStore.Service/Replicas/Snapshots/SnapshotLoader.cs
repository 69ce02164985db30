using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Reads stored snapshots.</summary>
internal static class SnapshotLoader
{
    /// <summary>Decodes the state that a snapshot holds.</summary>
    public static async Task<BucketState> LoadAsync(ISnapshotStore snapshots, SnapshotDescriptor descriptor)
    {
        await using var reader = await snapshots.OpenAsync(descriptor, CancellationToken.None);
        var decoder = new StateDecoder();
        var buffer = new byte[StorageOptions.SnapshotBlockBytes];
        int read;
        while ((read = await reader.ReadAsync(buffer, CancellationToken.None)) > 0)
        {
            decoder.Append(buffer.AsSpan(0, read));
        }

        return decoder.Complete();
    }
}
