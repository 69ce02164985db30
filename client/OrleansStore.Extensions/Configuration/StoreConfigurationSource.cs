using Microsoft.Extensions.Configuration;
using OrleansStore.Client.Connections;

namespace OrleansStore.Extensions.Configuration;

/// <summary>A record of a store as a source of configuration.</summary>
internal sealed record StoreConfigurationSource(StoreConnectionString Connection, StoreKey Key, StoreConfigurationOptions Options) : IConfigurationSource
{
    public IConfigurationProvider Build(IConfigurationBuilder builder) => new StoreConfigurationProvider(this);
}
