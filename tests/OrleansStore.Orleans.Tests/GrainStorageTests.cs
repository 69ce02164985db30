using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class GrainStorageOverHttpTests(StoreSilo silo) : GrainStorageBehaviour(silo.Services.GetRequiredKeyedService<IGrainStorage>(StoreSilo.OverHttp));

[Collection(StoreSilo.Collection), Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class GrainStorageInSiloTests(StoreSilo silo) : GrainStorageBehaviour(silo.Services.GetRequiredService<IGrainStorage>());
