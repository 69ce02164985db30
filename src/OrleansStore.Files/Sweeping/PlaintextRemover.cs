using Microsoft.Extensions.Logging;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Sweeping;

/// <summary>How a datacenter with a master key replaces its blocks in plaintext.</summary>
/// <param name="EncryptAsync">Replaces the block of a record by an encrypted one.</param>
/// <param name="BytesPerSecond">The most that is rewritten for one disk.</param>
internal sealed record BlockRewriting(Func<KeyspaceId, StoreKey, CancellationToken, Task> EncryptAsync, long BytesPerSecond);

/// <summary>While a disk has plaintext, encrypts the blocks that have a copy on it, and has the sweep delete the rest and count again.</summary>
internal sealed partial class PlaintextRemover(UpkeepContext context, Sweeper sweeper)
{
    // Disks and buckets need a moment after a start, so the first failures are not worth a warning.
    private const int QuietFailures = 2;

    private volatile string? _problem;

    /// <summary>Why blocks remain in plaintext; null while the work makes progress or is done.</summary>
    public string? Problem => HasPlaintext ? _problem : null;

    private bool HasPlaintext => context.Disk.State.Plaintext?.Count is { Copies: > 0 };

    public async Task RunAsync(BlockRewriting rewriting, CancellationToken cancellationToken)
    {
        var options = context.Options;
        for (var (passes, failures) = (0, 0); ;)
        {
            var pause = options.RetryDelayAfter(passes + 1);
            await Task.Delay(pause < options.DrainSweepInterval ? pause : options.DrainSweepInterval, context.Time, cancellationToken);
            if (!HasPlaintext)
            {
                (passes, failures, _problem) = (0, 0, null);
                continue;
            }

            var failure = await EncryptAllAsync(rewriting, cancellationToken) ?? sweeper.Failure;
            (passes, failures) = (passes + 1, failure is null ? 0 : failures + 1);
            _problem = failures > QuietFailures ? $"Blocks on the disk {context.Disk.State.Location} cannot be encrypted yet: {failure!.Message}" : null;
            if (failures == QuietFailures + 1)
            {
                LogStalled(context.Logger, _problem);
            }

            sweeper.Request();
        }
    }

    [LoggerMessage(9120, LogLevel.Warning, "{Problem}")]
    private static partial void LogStalled(ILogger logger, string? problem);

    /// <returns>The first failure. One damaged block or silent bucket does not hold up the others.</returns>
    private async Task<Exception?> EncryptAllAsync(BlockRewriting rewriting, CancellationToken cancellationToken)
    {
        Exception? first = null;

        // Each disk begins at another shard, so that two datacenters seldom rewrite the same block at once.
        var start = 1 + (int)(context.Disk.Id.Value % (CopyName.ShardCount - 1));
        foreach (var keyspace in context.Catalog.Keyspaces)
        {
            await TryAsync(() => EncryptRangeAsync(keyspace, UpkeepContext.RangeOfShards(start, CopyName.ShardCount)));
            await TryAsync(() => EncryptRangeAsync(keyspace, UpkeepContext.RangeOfShards(0, start)));
        }

        return first;

        async Task EncryptRangeAsync(KeyspaceId keyspace, KeyRange range)
        {
            await foreach (var (key, block) in context.Catalog.ListAsync(keyspace, range, cancellationToken))
            {
                if (block.Key.IsEmpty && block.Copies.Any(copy => copy.Disk == context.Disk.Id))
                {
                    var pace = Task.Delay(TimeSpan.FromSeconds((double)block.Length / rewriting.BytesPerSecond), context.Time, cancellationToken);
                    await TryAsync(async () =>
                    {
                        await rewriting.EncryptAsync(keyspace, key, cancellationToken);
                        context.Disk.State.Plaintext!.NoteReplaced(block.Length);
                    });
                    await pace;
                }
            }
        }

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (Exception failure) when (UpkeepContext.IsExpected(failure))
            {
                first ??= failure;
            }
        }
    }
}
