using OrleansStore.Cli.Endpoints;
using OrleansStore.Client;
using OrleansStore.Verification.Nemesis;

namespace OrleansStore.Cli.Verify;

/// <summary>Gives all clients of a run the user's token and certificates, for a store that is already running.</summary>
internal sealed class AttachedSecurity(ConnectionSecurity security) : ClusterSecurity
{
    public override StoreClientOptions ForOperator(StoreClientOptions options) => security.Apply(options);

    public override StoreClientOptions ForWorkload(StoreClientOptions options) => security.Apply(options);
}
