using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Hosting;

/// <summary>The exit code and message for an exception that ends the process.</summary>
/// <param name="Code">The exit code.</param>
/// <param name="Message">One paragraph for the operator.</param>
internal readonly record struct Failure(ExitCode Code, string Message)
{
    /// <summary>Classifies an exception for the operator.</summary>
    /// <param name="exception">The exception that stopped a datacenter or prevented its start.</param>
    /// <param name="isStarting">Whether it occurred at startup. An invalid argument comes from the settings at startup, and is a bug later.</param>
    public static Failure Of(Exception exception, bool isStarting) => exception switch
    {
        AggregateException { InnerExceptions.Count: 1 } aggregate => Of(aggregate.InnerException!, isStarting),
        MasterKeyException or ArgumentException when IsSourceAway(exception) => new Failure(ExitCode.Failed, exception.Message),
        MasterKeyException => new Failure(ExitCode.BadSettings, exception.Message),
        CorruptionException { File: not null } => new Failure(
            ExitCode.DamagedData,
            $"Damaged data: {exception.Message}. None of the damaged data was served. Do not delete the folder, because it may hold the last copy. " +
            "If the other datacenters are healthy, move only this silo's folder aside and restart it, with --seed if it has siblings, and it will " +
            "rejoin the store. Otherwise create a new store and restore a backup or import the last export."),
        CorruptionException => new Failure(ExitCode.DamagedData, $"Damaged data: {exception.Message}."),
        StoreException { Code: ErrorCode.DataFolderInUse } => new Failure(ExitCode.DataFolderInUse, exception.Message),
        StoreException { Code: ErrorCode.IdentityMismatch } => new Failure(ExitCode.BadSettings, exception.Message),
        ArgumentException when isStarting => new Failure(ExitCode.BadSettings, exception.Message),
        DiskFullException => new Failure(ExitCode.Failed, $"{exception.Message} Free some space on that volume, and start the server again."),
        StoreException or IOException or UnauthorizedAccessException => new Failure(ExitCode.Failed, exception.Message),
        _ => new Failure(ExitCode.Failed, $"Internal error: {exception}"),
    };

    // A volume or a secret manager may appear after this process. A key command that is a pipeline then succeeds, but prints no key.
    private static bool IsSourceAway(Exception exception) => exception.InnerException is { } cause
        && (cause is IOException or UnauthorizedAccessException || (exception is MasterKeyException && cause is FormatException) || IsSourceAway(cause));
}
