using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;

namespace OrleansStore.DistributedLock;

/// <summary>Adds the lock provider to a service collection.</summary>
public static class StoreLockExtensions
{
    /// <summary>
    /// Registers <see cref="IDistributedLockProvider"/>, <see cref="IDistributedSemaphoreProvider"/> and <see cref="StoreLockProvider"/> on the
    /// <see cref="IStore"/> of the container.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="options">The time to live and the description of holders; null for 30 s and none.</param>
    public static IServiceCollection AddOrleansStoreLocks(this IServiceCollection services, LockOptions? options = null) => services
        .AddSingleton(provider => new StoreLockProvider(provider.GetRequiredService<IStore>(), options))
        .AddSingleton<IDistributedLockProvider>(static provider => provider.GetRequiredService<StoreLockProvider>())
        .AddSingleton<IDistributedSemaphoreProvider>(static provider => provider.GetRequiredService<StoreLockProvider>());
}
