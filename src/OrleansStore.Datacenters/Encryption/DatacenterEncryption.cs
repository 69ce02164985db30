using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>The encryption at rest of a silo: runs its background work, and answers the operator's requests.</summary>
/// <param name="datacenter">The name of its datacenter, for metrics.</param>
/// <param name="silo">The name of the silo, which has its own keys. Silos that share a database and its keys have the name of the datacenter.</param>
/// <param name="options">The options.</param>
/// <param name="keys">The keys with which the storage was unlocked, or null if encryption is off.</param>
internal sealed class DatacenterEncryption(string datacenter, string silo, EncryptionOptions options, InitialKeys? keys) : IEncryptionControl, IDisposable
{
    private volatile Running? _running;
    private EncryptionMetrics? _metrics;

    /// <summary>The error that currently stops the background work, or null.</summary>
    public string? Problem => _running is { } running ? running.Watch.Problem ?? running.Job.Problem ?? Blocks().Problem : null;

    /// <summary>Counts the blocks in plaintext. The disks are built on the router, so it is set after the router has been created.</summary>
    public Func<BlockEncryption> Blocks { get; set; } = static () => default;

    /// <summary>The state at the latest count. It does not read the storage.</summary>
    public EncryptionState State => keys is null ? EncryptionState.Off : _running?.Job.Usage is { } usage ? StateOf(usage, Blocks()) : EncryptionState.Starting;

    /// <summary>Starts the workers on the open storage.</summary>
    public void Start(EncryptionContext context)
    {
        var (source, applied) = keys ?? throw new InvalidOperationException("The storage is encrypted although there is no master key.");
        var running = new Running(new RewriteJob(options, context), new MasterKeyWatch(source, applied, context));
        _metrics = new EncryptionMetrics(datacenter, running.Job, Blocks, () => Problem is not null, context.Time);
        _running = running;
        running.Job.Start();
        running.Watch.Start();
    }

    public void Dispose() => _metrics?.Dispose();

    public async ValueTask<EncryptionStatus> GetStatusAsync(CancellationToken cancellationToken) => _running is { Job: var job }
        ? await DescribeAsync(job, job.CountAsync())
        : new EncryptionStatus(silo, keys is null ? EncryptionState.Off : EncryptionState.Starting);

    public async ValueTask<EncryptionStatus> RotateAsync(CancellationToken cancellationToken)
    {
        if (keys is null)
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed,
                $"{silo} does not encrypt its data, so it has no key to rotate. Restart it with --encryption-key-file or --encryption-key-command.");
        }

        var (job, watch) = _running ?? throw new StoreException(
            ErrorCode.Unavailable, $"{silo} has not opened its storage yet. Try again when it is ready.", isTransient: true);
        if (!await watch.TryReloadAsync())
        {
            throw new StoreException(ErrorCode.PreconditionFailed, $"No data key was added. {watch.Problem}");
        }

        cancellationToken.ThrowIfCancellationRequested();
        return await DescribeAsync(job, job.RotateAsync());
    }

    private async Task<EncryptionStatus> DescribeAsync(RewriteJob job, Task<KeyUsage> counting)
    {
        KeyUsage usage;
        try
        {
            usage = await counting;
        }
        catch (Exception reason) when (reason is MasterKeyException or CorruptionException or IOException or OperationCanceledException
            or StoreException { Code: not (ErrorCode.DiskFull or ErrorCode.Throttled) })
        {
            throw new StoreException(ErrorCode.Unavailable, $"{silo} cannot use its keyring: {reason.Message}", isTransient: true, reason);
        }

        var blocks = Blocks();
        return new EncryptionStatus(silo, StateOf(usage, blocks))
        {
            MasterKey = usage.MasterKeyId,
            Keys = [.. usage.Keys.Select(static key => new DataKeyStatus(key.Id, key.CreatedAt, key.Bytes))],
            PlaintextBytes = usage.PlaintextBytes + blocks.Plaintext.Bytes,
            PlaintextBlocks = blocks.Plaintext.Copies,
            NextRotation = job.NextRotation(usage),
            Problem = Problem,
        };
    }

    private static EncryptionState StateOf(KeyUsage usage, BlockEncryption blocks) =>
        usage.AllowsPlaintext || !blocks.IsComplete ? EncryptionState.Encrypting : usage.IsComplete ? EncryptionState.Encrypted : EncryptionState.Rotating;

    private sealed record Running(RewriteJob Job, MasterKeyWatch Watch);
}
