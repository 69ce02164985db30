using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Transactions;

/// <summary>Creates the guards and operations of a transaction that concern files. Each method throws <see cref="ArgumentException"/> for a bad path.</summary>
internal static class FileSteps
{
    public static StoreKey KeyOf(string path) => FileLimits.KeyOf(FileScope.CheckPath(path));

    /// <returns>Null if there is no condition.</returns>
    public static Guard? GuardOf(string path, WriteCondition condition) => condition.ForFile().ToGuards(KeyOf(path)).FirstOrDefault();

    /// <param name="upload">The upload.</param>
    /// <param name="store">The store of the transaction; null if it is not known.</param>
    public static Operation Commit(StoreUpload upload, IStore? store)
    {
        // In another namespace, the condition of the upload would be checked on another file.
        if (store is IForwardingStore && FileScope.Of(store).Prefix != Arguments.NotNull(upload).Prefix)
        {
            throw new ArgumentException("The upload belongs to another namespace than the transaction. Use the same view for both.", nameof(upload));
        }

        var (commit, options) = (upload.Commit, upload.Options);
        return new FileStep.Commit(
            commit.Id,
            commit.Parts.IsDefault ? null : [.. commit.Parts.Select(static part => (part.Number, (uint?)part.Crc32C))],
            commit.Crc32C,
            options.TimeToLive is { } time ? Expiry.After(time) : Expiry.Never,
            options.Lease).ToOperation();
    }

    public static Operation Move(string source, string target) => new FileStep.Move(FileScope.CheckPath(source), FileScope.CheckPath(target)).ToOperation();

    public static Operation Delete(string path) => new FileStep.Delete(FileScope.CheckPath(path)).ToOperation();
}
