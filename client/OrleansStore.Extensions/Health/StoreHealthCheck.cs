using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Health;

/// <summary>Reads one key. A linearizable read succeeds only if the bucket of that key has a leader with a majority.</summary>
internal sealed class StoreHealthCheck(IStore store, StoreKey key) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await store.GetAsync(key, options: null, cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (StoreException error)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, $"The store did not serve a read of '{key}' ({error.Code}).", error);
        }
    }
}
