using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Silo.Hosting;

/// <summary>Loads the certificates and master keys for <c>--check</c>. It opens no port and no data, so it can run beside a running server.</summary>
internal static class CredentialCheck
{
    /// <summary>Returns the failure with which a start would end, or null if everything can be loaded.</summary>
    public static async Task<Failure?> FindFailureAsync(SiloSettings settings, TimeProvider time)
    {
        try
        {
            foreach (var datacenter in settings.Datacenters)
            {
                datacenter.Tls?.Load(datacenter.Datacenter, NullLoggerFactory.Instance, time).Dispose();
                datacenter.PeerSecurity.Load(datacenter.Datacenter)?.Dispose();
                if (datacenter.Encryption.IsOn)
                {
                    await new MasterKeySource(datacenter.Encryption, datacenter.Datacenter, time).ReadAsync(CancellationToken.None);
                }
            }

            return null;
        }
        catch (Exception exception) when (exception is ArgumentException or MasterKeyException)
        {
            return Failure.Of(exception, isStarting: true);
        }
    }
}
