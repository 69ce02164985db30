using OrleansStore.Files.Disks;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Sweeping;

/// <summary>How a datacenter with a master key replaces its blocks in plaintext.</summary>
/// <param name="EncryptAsync">Replaces the block of a record by an encrypted one.</param>
/// <param name="BytesPerSecond">The most that is rewritten for one disk.</param>
internal sealed record BlockRewriting(Func<KeyspaceId, StoreKey, CancellationToken, Task> EncryptAsync, long BytesPerSecond);

/// <summary>While a disk has plaintext, encrypts the blocks that have a copy on it, and has the sweep delete the rest and count again.</summary>
internal sealed class PlaintextRemover(UpkeepContext context, Sweeper sweeper)
{
    // Disks and buckets need a moment after a start, so the first failures are not worth a warning.
    private const int QuietFailures = 2;

    private volatile string? _problem;
    private int _passes;
    private int _failures;

    /// <summary>Why blocks remain in plaintext; null while the work makes progress or is done.</summary>
    public string? Problem => HasPlaintext ? _problem : null;

    private bool HasPlaintext => context.Disk.State.Plaintext?.Count is { Copies: > 0 };

    public void Start(WorkGroup work, BlockRewriting rewriting) =>
        work.Start($"block-encryption/{context.Disk.Id}", new Pacing(PauseAfter(0), PauseAfter), stopping => StepAsync(rewriting, stopping));

    private TimeSpan PauseAfter(int passes) =>
        context.Options.RetryDelayAfter(passes + 1) is var pause && pause < context.Options.DrainSweepInterval ? pause : context.Options.DrainSweepInterval;

    private async Task<TimeSpan> StepAsync(BlockRewriting rewriting, CancellationToken stopping)
    {
        if (!HasPlaintext)
        {
            (_passes, _failures, _problem) = (0, 0, null);
            return PauseAfter(0);
        }

        var failure = await EncryptAllAsync(rewriting, stopping) ?? sweeper.Failure;
        (_passes, _failures) = (_passes + 1, failure is null ? 0 : _failures + 1);
        _problem = _failures > QuietFailures ? $"Blocks on the disk {context.Disk.State.Location} cannot be encrypted yet: {failure!.Message}" : null;
        sweeper.Request();
        return failure is null ? PauseAfter(_passes) : throw failure;
    }

    /// <returns>The first failure. One damaged block or silent bucket does not hold up the others.</returns>
    private async Task<Exception?> EncryptAllAsync(BlockRewriting rewriting, CancellationToken cancellationToken)
    {
        Exception? first = null;
        var rate = RateLimiter.ForPacing(rewriting.BytesPerSecond);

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
                    var begun = context.Time.GetTimestamp();
                    await TryAsync(async () =>
                    {
                        await rewriting.EncryptAsync(keyspace, key, cancellationToken);
                        context.Disk.State.Plaintext!.NoteReplaced(block.Length);
                    });
                    await rate.PauseAsync(block.Length, begun, context.Time, cancellationToken);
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
