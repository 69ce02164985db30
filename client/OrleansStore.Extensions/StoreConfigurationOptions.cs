namespace OrleansStore.Extensions;

/// <summary>The options of a configuration record.</summary>
public sealed class StoreConfigurationOptions
{
    /// <summary>The connection string. The default is null: the connection string <c>orleansstore</c> of the sources that were added before.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>Whether a missing record means that there are no settings. The default is false. An unreachable store is an error in both cases.</summary>
    public bool Optional { get; set; }

    /// <summary>Whether the last good version is kept on disk, so that the application starts while the store is unreachable. The default is true.</summary>
    public bool KeepsCopy { get; set; } = true;

    /// <summary>
    /// The file of that copy. It is not encrypted, and only its owner can read it. The default is null: a file under <c>OrleansStore/configuration</c> in the
    /// user's local application data, whose name depends on the endpoints, the keyspace and the key.
    /// </summary>
    public string? CopyPath { get; set; }

    /// <summary>
    /// Receives each failure that does not stop the application, such as an invalid new version or a start from the copy. It must not throw.
    /// The default writes the message to standard error, because configuration is loaded before logging exists.
    /// </summary>
    public Action<Exception> OnError { get; set; } = static error => Console.Error.WriteLine($"OrleansStore: {error.Message}");
}
