using System.Net;
using OrleansStore.Service;

namespace OrleansStore.Http.Hosting;

/// <summary>Records in the store at which address clients reach a datacenter, so that they can discover it.</summary>
internal static class AddressAnnouncement
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadinessInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Returns the address to announce: the public one if it is set, else the bound one. Null if that is a wildcard, which no client can call.
    /// </summary>
    public static Uri? Choose(Uri? publicAddress, IPAddress listening, string bound) =>
        publicAddress ?? (listening.Equals(IPAddress.Any) || listening.Equals(IPAddress.IPv6Any) ? null : new Uri(bound));

    /// <summary>Announces the address until the store has accepted it or <paramref name="stopping"/> is set.</summary>
    public static Task RunAsync(IStoreService store, Uri? address, TimeProvider time, CancellationToken stopping) =>
        RunAsync(store, address, store.AnnounceAsync, time, stopping);

    /// <summary>As the other overload, for the address of another front.</summary>
    public static async Task RunAsync(
        IStoreService store, Uri? address, Func<Uri, CancellationToken, ValueTask<bool>> announce, TimeProvider time, CancellationToken stopping)
    {
        try
        {
            while (address is not null && (store.NotReadyReason is not null || !await announce(address, stopping)))
            {
                await Task.Delay(store.NotReadyReason is null ? RetryDelay : ReadinessInterval, time, stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The next start announces the address again.
        }
    }
}
