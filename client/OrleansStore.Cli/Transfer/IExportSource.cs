namespace OrleansStore.Cli.Transfer;

/// <summary>The state from which an export reads its range of keys.</summary>
internal interface IExportSource
{
    /// <summary>Finds out whether the range has records in a keyspace, and whether it has files.</summary>
    Task<(bool HasRecords, bool HasFiles)> InspectAsync(string keyspace, CancellationToken cancellationToken);

    /// <summary>Reads the records of an inspected keyspace in key order. If the export has all keys, those of the fronts follow.</summary>
    IAsyncEnumerable<TransferRecord> ReadAsync(KeyspaceDefinition keyspace, CancellationToken cancellationToken);
}
