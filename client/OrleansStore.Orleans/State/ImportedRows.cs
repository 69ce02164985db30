using System.Buffers.Binary;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>Finds the state that <c>ostore import --from-adonet</c> has copied for a grain.</summary>
/// <remarks>
/// The import cannot write the final keys. A row has no grain type, and a string key that is also a hexadecimal number, such as <c>ada</c>, is stored as that
/// number. Only the way from a grain to its row is defined, so each row moves when its grain first reads it.
/// </remarks>
internal sealed class ImportedRows(ProviderStore store, StateLayout layout)
{
    private const int Unknown = 0;
    private const int Absent = 1;
    private const int Present = 2;

    // Read once, so that an application without an import pays for no second read of a missing state.
    private volatile int _import = Unknown;

    /// <summary>Returns whether there was an import. Throws while one is incomplete, because a missing state could then be one that is still to come.</summary>
    public async ValueTask<bool> ExistAsync(CancellationToken cancellationToken)
    {
        if (_import == Unknown)
        {
            _import = (await store.GetAsync(StoreKey.FromText(layout.ImportMarker), cancellationToken))?.GetText() switch
            {
                null => Absent,
                StateLayout.ImportComplete => Present,
                _ => throw ProviderFailure.Create(
                    ErrorCode.Unavailable,
                    $"The import of grain state into {layout.Prefix} is not complete. Wait for `ostore import --from-adonet`, or run it again if it failed."),
            };
        }

        return _import == Present;
    }

    /// <summary>Returns the record of the row that the ADO.NET provider would read for a grain, or null.</summary>
    public ValueTask<StoreItem?> FindAsync(string stateName, GrainId grain, CancellationToken cancellationToken) =>
        store.GetAsync(StoreKey.FromText(KeyOf(stateName, grain)), cancellationToken);

    private string KeyOf(string stateName, GrainId grain)
    {
        if (grain.TryGetGuidKey(out var guid, out var extension))
        {
            var bytes = guid.ToByteArray().AsSpan();
            return layout.ImportedKey(stateName, BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]), extension);
        }

        return grain.TryGetIntegerKey(out var number, out extension)
            ? layout.ImportedKey(stateName, 0, number, extension)
            : layout.ImportedKey(stateName, 0, 0, grain.Key.ToString());
    }
}
