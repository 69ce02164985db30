using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Silo.Hosting;

/// <summary>Checks the access mode, certificates and master keys for <c>--check</c>. It takes no port or lock, so it can run beside a server.</summary>
internal static class CredentialCheck
{
    /// <summary>Returns the failure with which a start would end, or null if everything can be loaded.</summary>
    public static async Task<Failure?> FindFailureAsync(SiloSettings settings, TimeProvider time)
    {
        try
        {
            foreach (var datacenter in settings.Datacenters)
            {
                var options = datacenter.Options;
                ExposureCheck.RequireOfFolder(options);
                datacenter.Tls?.Load(datacenter.Datacenter, NullLoggerFactory.Instance, time).Dispose();
                options.Security.Load(datacenter.Datacenter)?.Dispose();
                if (options.Encryption.IsOn)
                {
                    await new MasterKeySource(options.Encryption, datacenter.Datacenter, time).ReadAsync(CancellationToken.None);
                }
            }

            return null;
        }
        catch (Exception exception) when (exception is ArgumentException or MasterKeyException or CorruptionException or StoreException or IOException
            or UnauthorizedAccessException)
        {
            return Failure.Of(exception, isStarting: true);
        }
    }
}
