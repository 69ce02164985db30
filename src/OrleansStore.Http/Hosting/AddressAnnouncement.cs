using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Service;
using OrleansStore.Service.Work;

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

    /// <summary>Creates the group for the announcements of a host, which stops it before the store.</summary>
    public static WorkGroup CreateGroup(IStoreService store, TimeProvider time) =>
        new(store.Access?.Supervisor ?? new Supervisor(time, NullLogger.Instance), time, TaskScheduler.Default);

    /// <summary>Announces the address of a front, if it has one, until the store has accepted it.</summary>
    public static void Start(WorkGroup work, IStoreService store, string front, Uri? address, Func<Uri, CancellationToken, ValueTask<bool>> announce)
    {
        if (address is not null)
        {
            work.Start($"announce/{front}", new Pacing(TimeSpan.Zero, RetryDelay), async stopping =>
                store.NotReadyReason is not null ? ReadinessInterval : await announce(address, stopping) ? Worker.UntilWoken : RetryDelay);
        }
    }
}
