using System.Collections.Frozen;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables;

/// <summary>A flush or a merge that the catalog has started.</summary>
/// <param name="Name">The name of the new table.</param>
/// <param name="Key">Its data key, if it is encrypted.</param>
/// <param name="ExpectedBytes">An estimate of its size.</param>
/// <param name="Inputs">The tables that it replaces, oldest first. A flush has none.</param>
internal sealed record TableJob(TableName Name, DataKey? Key, long ExpectedBytes, Table[] Inputs)
{
    /// <summary>The numbers of the tables whose separated values a merge copies.</summary>
    public IReadOnlySet<ulong> Emptied { get; init; } = FrozenSet<ulong>.Empty;
}
