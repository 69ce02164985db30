using System.Collections.Immutable;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Silos;

/// <summary>Lists, adds, drains and removes the silos of all datacenters. A refusal is a <see cref="StoreException"/>.</summary>
internal interface ISiloControl
{
    Task<ImmutableArray<SiloStatus>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Changes a silo, and returns all silos as they are afterwards.</summary>
    Task<ImmutableArray<SiloStatus>> ChangeAsync(SiloChange change, CancellationToken cancellationToken);

    Task<StopAdvice> AdviseStopAsync(string name, CancellationToken cancellationToken);

    /// <summary>Admits a silo to this silo's datacenter, or records its new address. It may be repeated.</summary>
    Task<SiloAdmission> RegisterAsync(SiloRegistration registration, CancellationToken cancellationToken);
}
