using Microsoft.Extensions.Logging;
using OrleansStore.Discovery.Diagnostics;
using OrleansStore.Discovery.Views;
using OrleansStore.Discovery.Writes;

namespace OrleansStore.Discovery.Checks;

/// <summary>The objects that the runners of one process share.</summary>
internal sealed record CheckEnvironment(
    RegistryStore Store, RegistryView View, RegistryWriter Writer, Prober Prober, RegistryMetrics Metrics, TimeProvider Time, ILogger Log);
