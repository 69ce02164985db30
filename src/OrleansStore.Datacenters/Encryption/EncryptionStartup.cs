using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Reads the master keys and unlocks a data folder or database with them, before anything else writes to it.</summary>
internal static partial class EncryptionStartup
{
    /// <summary>Reads the master keys. This comes first, so that a missing key does not even create a folder, and a slow command holds no claim.</summary>
    /// <returns>Null if encryption is off.</returns>
    /// <exception cref="MasterKeyException">The keys cannot be read.</exception>
    public static async Task<InitialKeys?> ReadKeysAsync(DatacenterOptions options, DatacenterEnvironment environment)
    {
        if (!options.Encryption.IsOn)
        {
            return null;
        }

        var source = new MasterKeySource(options.Encryption, options.Datacenter, environment.Time);
        MasterKeys keys;
        try
        {
            keys = await source.ReadAsync(CancellationToken.None);
        }
        catch (MasterKeyException reason)
        {
            throw new MasterKeyException($"{reason.Message} The data was not opened or changed. Provide the master key and start again.", reason);
        }

        if (source.IsRegularFile)
        {
            foreach (var risk in KeyFile.FindRisks(options.Encryption.KeyFile!, options.Postgres is null ? options.DataDirectory : null))
            {
                LogRisk(environment.Logger, risk);
            }
        }

        return new InitialKeys(source, keys);
    }

    /// <summary>Checks the keys against the keyring, if there is one. Without keys, checks that the data is not encrypted.</summary>
    /// <exception cref="MasterKeyException">The keys are missing or wrong. Nothing was changed.</exception>
    public static async Task UnlockAsync(IDataDirectory home, MasterKeys? keys, string datacenter, DatacenterEnvironment environment)
    {
        await home.UnlockAsync(keys);
        if (keys is not null)
        {
            LogUnlocked(environment.Logger, datacenter, keys.CurrentId);
        }
    }

    [LoggerMessage(6400, LogLevel.Information, "{Datacenter} encrypts its data at rest, with master key {MasterKey}")]
    private static partial void LogUnlocked(ILogger logger, string datacenter, string masterKey);

    [LoggerMessage(6401, LogLevel.Warning, "{Risk}")]
    private static partial void LogRisk(ILogger logger, string risk);
}

/// <summary>The master keys that were read at startup, and their source.</summary>
internal sealed record InitialKeys(MasterKeySource Source, MasterKeys Keys);
