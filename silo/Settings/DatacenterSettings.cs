using System.Net;
using OrleansStore.Datacenters;
using OrleansStore.Http.Hosting;

namespace OrleansStore.Silo.Settings;

/// <summary>The settings of one datacenter in the process: the validated engine options and the HTTP endpoint.</summary>
/// <param name="Datacenter">Its name.</param>
/// <param name="Http">Where it serves HTTP.</param>
internal abstract record DatacenterSettings(string Datacenter, IPEndPoint Http)
{
    /// <summary>The address at which clients reach it. Null means <see cref="Http"/>, unless that is a wildcard address.</summary>
    public Uri? PublicHttp { get; init; }

    /// <summary>The certificate files for HTTPS, or null for plain HTTP.</summary>
    public HttpTlsOptions? Tls { get; init; }

    /// <summary>Its etcd front, or null if it has none.</summary>
    public EtcdSettings? Etcd { get; init; }

    /// <summary>Its S3 front, or null if it has none.</summary>
    public S3Settings? S3 { get; init; }

    /// <summary>The address of Consul's HTTP API, or null if that API is off.</summary>
    public IPEndPoint? Consul { get; init; }

    /// <summary>The address for DNS queries about services, or null if DNS is off.</summary>
    public IPEndPoint? ConsulDns { get; init; }

    /// <summary>The ports on which it serves clients. The address is null for a front that is off.</summary>
    public IEnumerable<(string Protocol, IPEndPoint? Address)> Ports =>
    [
        ("HTTP", Http),
        ("etcd", Etcd?.Address),
        ("S3", S3?.Address),
        ("Consul", Consul),
        ("DNS", ConsulDns),
    ];

    /// <summary>Whether the process runs all three datacenters. Their ports then have other flags than those of a single one.</summary>
    public bool SharesProcess { get; init; }

    /// <summary>The flag that moves the HTTP port.</summary>
    public string HttpFlag => (SharesProcess ? SettingDefinitions.HttpPort : SettingDefinitions.Http).Flag;

    /// <summary>The flags that move the engine's ports.</summary>
    public abstract string EnginePortFlags { get; }

    /// <summary>The engine's name, as <c>--engine</c> takes it.</summary>
    public abstract string EngineName { get; }

    /// <summary>The options that both engines have.</summary>
    public abstract DatacenterOptions Options { get; }
}
