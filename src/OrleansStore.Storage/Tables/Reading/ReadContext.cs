using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>The objects that all tables of a storage share.</summary>
/// <param name="Owner">The datacenter whose tables they are.</param>
/// <param name="Keyring">Null if blocks are not encrypted.</param>
/// <param name="Cache">The cached blocks.</param>
/// <param name="Files">The open files.</param>
/// <param name="Meter">Measures the reads.</param>
/// <param name="OnDamage">Called before a read throws because its table is damaged.</param>
internal sealed record ReadContext(
    StoreIdentity Owner, Keyring? Keyring, BlockCache Cache, OpenFiles Files, ReadMeter Meter, Action<Table, CorruptionException> OnDamage);
