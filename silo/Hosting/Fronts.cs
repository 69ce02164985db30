using OrleansStore.Consul;
using OrleansStore.Discovery;
using OrleansStore.Etcd;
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
        if (settings.Etcd is { } etcd)
        {
            yield return new Front(
                "etcd", SettingDefinitions.Etcd.Flag, etcd.Address, server => server.ListenForEtcd(etcd.Address, tls, limits.MaxOpenRequests),
                EtcdServer.MapEtcd)
            {
                AddServices = services => services.AddEtcd(store, new(etcd.Keyspace, limits), time),
                Keyspace = etcd.Keyspace,
            };
        }

        if (settings.S3 is { } s3)
        {
            var isEncrypted = settings.Options.Encryption.IsOn;
            var options = new S3Options(s3.RootKey, limits) { Domains = s3.Domains, PublicBuckets = s3.PublicBuckets, IsEncrypted = isEncrypted };
            yield return new Front(
                "S3", SettingDefinitions.S3.Flag, s3.Address, server => server.ListenForS3(s3.Address, tls), app => app.MapS3(store, options, time));
        }

        if (settings.Consul is { } consul)
        {
            yield return new Front(
                "Consul",
                SettingDefinitions.Consul.Flag,
                consul,
                server => server.Listen(consul, endpoint => tls?.Protect(endpoint)),
                app => app.MapConsul(store, limits.Registry!, limits, time))
            {
                Keyspace = ServiceRegistry.Keyspace,
            };
        }

        if (settings.ConsulDns is { } dns)
        {
            yield return new Front("DNS", SettingDefinitions.ConsulDns.Flag, dns, server => server.ListenForConsulDns(dns), static _ => { })
            {
                AddServices = services => services.AddConsulDns(store, limits.Registry!, time),
                IsHttp = false,
            };
        }
    }
}
