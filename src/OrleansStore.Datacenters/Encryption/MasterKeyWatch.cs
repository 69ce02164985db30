using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Applies changes of the master keys while the datacenter runs. Such a change only rewraps the keyring. Safe for concurrent use.</summary>
internal sealed partial class MasterKeyWatch
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly MasterKeySource _source;
    private readonly EncryptionContext _context;
    private readonly ILogger _logger;
    private readonly SharedCall<MasterKeys> _reload;
    private MasterKeys _applied;
    private volatile string? _problem;

    /// <param name="source">The source of the keys.</param>
    /// <param name="applied">The keys with which the storage was unlocked.</param>
    /// <param name="context">The open storage and the environment.</param>
    public MasterKeyWatch(MasterKeySource source, MasterKeys applied, EncryptionContext context)
    {
        (_source, _applied, _context, _logger) = (source, applied, context, context.Logger);
        _reload = new SharedCall<MasterKeys>(ApplyChangeAsync, context.Work);
    }

    /// <summary>Why the last reload failed, or null if it succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>Reads the source, and rewraps the keyring if the keys have changed.</summary>
    /// <returns>Whether it succeeded. If not, <see cref="Problem"/> has the reason, and the previous keys remain in use.</returns>
    public async Task<bool> TryReloadAsync()
    {
        try
        {
            await _reload.RunAsync();
            _problem = null;
            return true;
        }
        catch (Exception reason) when (reason is MasterKeyException or StoreException or CorruptionException or IOException or UnauthorizedAccessException)
        {
            var problem = $"{_context.Datacenter} keeps using master key {_applied.CurrentId}, and needs it for its next start. {reason.Message}";
            if (Interlocked.Exchange(ref _problem, problem) is null)
            {
                LogNotReloaded(problem);
            }

            return false;
        }
    }

    /// <summary>Polls a key file until the datacenter stops. A command is not polled, because it may call a service that audits or bills each use.</summary>
    /// <remarks>The content is compared, because the time stamp of a mounted secret need not change when its link is switched.</remarks>
    public void Start()
    {
        if (_source.IsRegularFile)
        {
            _context.Work.Repeat("master-key", PollInterval, async _ =>
            {
                if (!await TryReloadAsync())
                {
                    throw new IOException(Problem);
                }
            });
        }
    }

    private async Task<MasterKeys> ApplyChangeAsync()
    {
        // Act only on a change. Otherwise two silos that list the keys in different orders would rewrap the keyring in turn.
        var keys = await _source.ReadAsync(_context.Stopping);
        if (!keys.Ids.SequenceEqual(_applied.Ids))
        {
            await _context.Storage.ChangeMasterKeysAsync(keys, _context.Stopping);
            _applied = keys;
            LogChanged(_context.Datacenter, keys.CurrentId, keys.Ids.Count);
        }

        return keys;
    }

    [LoggerMessage(6410, LogLevel.Information, "{Datacenter} reloaded its master keys: its keyring is wrapped with {MasterKey}, the first of {Count}")]
    private partial void LogChanged(string datacenter, string masterKey, int count);

    [LoggerMessage(6411, LogLevel.Error, "{Problem}")]
    private partial void LogNotReloaded(string problem);
}
