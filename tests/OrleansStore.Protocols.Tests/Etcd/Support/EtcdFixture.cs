using System.Net;
using Microsoft.AspNetCore.Builder;
using OrleansStore.Etcd.Calls;
using OrleansStore.Http.Listening;

namespace OrleansStore.Etcd.Tests.Support;

/// <summary>A store with an etcd front. A test can start further fronts.</summary>
public class EtcdFixture : StoreFixture
{
    private int _names;

    public EtcdFixture() => (Names, BucketCount, Mode) = (["one"], 1, AccessMode.Off);

    internal Uri HttpEndpoint => Addresses[0];

    /// <summary>The address of a front for the keyspace <c>etcd</c>.</summary>
    internal Uri Endpoint { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Endpoint = new Uri((await ServeAsync(OptionsFor("etcd"))).Urls.First());
    }

    internal static EtcdOptions OptionsFor(string keyspace) =>
        new(keyspace, new()) { Timeout = RequestTimeout, ProgressInterval = TimeSpan.FromMilliseconds(50) };

    /// <summary>Returns a name that no other test uses.</summary>
    internal string NewName() => $"test-{Interlocked.Increment(ref _names):000}";

    /// <summary>Connects to the front of <see cref="Endpoint"/>, with a new key prefix.</summary>
    internal Connection Connect(string? token = null) => new(Endpoint, $"{NewName()}/", token);

    internal Task<WebApplication> ServeAsync(EtcdOptions options, ServerTls? tls = null, int datacenter = 0) => Datacenters[datacenter].ServeAsync(
        server => server.ListenForEtcd(new(IPAddress.Loopback, 0), tls),
        EtcdServer.MapEtcd,
        services => services.AddEtcd(Datacenters[datacenter].Store, options, Clock));
}

/// <summary>The same store with access control on.</summary>
public sealed class GuardedEtcdFixture : EtcdFixture
{
    public GuardedEtcdFixture() => Mode = AccessMode.On;
}

/// <summary>The same store with two more datacenters.</summary>
public sealed class ReplicatedEtcdFixture : EtcdFixture
{
    public ReplicatedEtcdFixture() => Names = ["one", "two", "three"];
}
