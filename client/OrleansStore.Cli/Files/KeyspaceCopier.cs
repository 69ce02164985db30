using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>Copies files between keyspaces, with their content type and metadata. The bytes pass through this process.</summary>
/// <param name="from">The files of the source keyspace.</param>
/// <param name="to">The files of the target keyspace.</param>
/// <param name="time">The clock.</param>
internal sealed class KeyspaceCopier(StoreFiles from, StoreFiles to, TimeProvider time)
{
    /// <summary>Whether a copy expires when its source does. Otherwise the options decide, as in a copy within one keyspace.</summary>
    public bool KeepsExpiry { get; init; }

    /// <exception cref="StoreException">The source is missing, a condition does not hold, or the store has failed.</exception>
    public async ValueTask<FileWriteResult> CopyAsync(string source, string target, FileCopyOptions options, CancellationToken cancellationToken)
    {
        await using var content = await from.OpenReadAsync(source, cancellationToken: cancellationToken);
        var file = content.Info;
        if (options.SourceRevision is { } wanted && wanted != file.Revision)
        {
            throw new StoreException(ErrorCode.PreconditionFailed, $"The source has revision {file.Revision}, not {wanted}. Nothing changed.");
        }

        var write = new FileWriteOptions
        {
            ContentType = file.ContentType,
            Metadata = file.Metadata,
            Condition = options.Condition,
            IdempotencyKey = options.IdempotencyKey,
            Lease = options.Lease,
            TimeToLive = KeepsExpiry ? TimeLeftOf(file) : options.TimeToLive,
        };
        return await to.WriteAsync(target, content, write, cancellationToken);
    }

    private TimeSpan TimeLeftOf(StoreFileInfo file) => file.ExpiresAt is { } end
        ? TimeSpan.FromSeconds(Math.Max(1, (long)(end - time.GetUtcNow()).TotalSeconds))
        : Timeout.InfiniteTimeSpan;
}
