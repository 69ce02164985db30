using OrleansStore.Http;
using OrleansStore.Http.Listening;
using OrleansStore.S3;
using OrleansStore.Service;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>Lists the protocols that a datacenter serves besides its HTTP API.</summary>
internal static class Fronts
{
    public static IEnumerable<Front> Of(DatacenterSettings settings, IStoreService store, ServerTls? tls, HttpFacadeOptions limits, TimeProvider time)
    {
        if (settings.S3 is { } s3)
        {
            yield return new Front("S3", s3.Address, server => server.ListenForS3(s3.Address, tls), app => app.MapS3(store, new(s3.RootKey, limits), time));
        }
    }
}
