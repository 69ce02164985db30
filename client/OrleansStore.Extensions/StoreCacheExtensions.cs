using System.Text;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Extensions.Caching;

namespace OrleansStore.Extensions;

/// <summary>Adds the distributed cache.</summary>
public static class StoreCacheExtensions
{
    private const int MaxPrefixBytes = 256;

    /// <summary>Registers an <see cref="IDistributedCache"/> on the <see cref="IStore"/> of the container, for sessions and <c>HybridCache</c>.</summary>
    /// <remarks>
    /// An entry is one record, so it has the store's limit for values. A sliding expiry ends up to a tenth of its window late, and most reads write nothing.
    /// If the store fails, the cache throws a <see cref="StoreException"/> and does not report a miss.
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static IServiceCollection AddOrleansStoreCache(this IServiceCollection services, Action<StoreCacheOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<StoreCacheOptions>()
            .Configure(options => configure?.Invoke(options))
            .Validate(
                static options => options.KeyPrefix is { } prefix && Encoding.UTF8.GetByteCount(prefix) <= MaxPrefixBytes,
                $"The KeyPrefix of the cache must be a text of at most {MaxPrefixBytes} bytes.")
            .ValidateOnStart();
        return services.AddSingleton<IDistributedCache, StoreCache>();
    }
}
