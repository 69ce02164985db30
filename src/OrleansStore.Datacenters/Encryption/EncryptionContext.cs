using Microsoft.Extensions.Logging;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>The dependencies of the background work on encrypted storage.</summary>
/// <param name="Datacenter">The name of the datacenter.</param>
/// <param name="Storage">The encryption of the open storage.</param>
/// <param name="Work">Runs the calls to <paramref name="Storage"/>, which may block.</param>
/// <param name="Time">Clocks and timers.</param>
/// <param name="Logger">The logger.</param>
internal sealed record EncryptionContext(string Datacenter, StorageEncryption Storage, WorkGroup Work, TimeProvider Time, ILogger Logger)
{
    /// <summary>Cancelled when the datacenter stops.</summary>
    public CancellationToken Stopping => Work.Stopping;
}
