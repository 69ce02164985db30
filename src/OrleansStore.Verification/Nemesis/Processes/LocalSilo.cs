using System.Net;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>The name, addresses and folder of a silo, which outlast its processes.</summary>
/// <param name="datacenter">The zero-based index of its datacenter.</param>
/// <param name="number">Its number in the datacenter; 1 for the founding silo.</param>
/// <param name="ports">The ports for HTTP, the gateway and other silos.</param>
/// <param name="root">The folder of the cluster on this silo's disk.</param>
internal sealed class LocalSilo(int datacenter, int number, int[] ports, string root)
{
    public const int PortCount = 3;

    public int Datacenter => datacenter;

    /// <summary>The index of its endpoint and its links. A datacenter has the site of the one that it replaces.</summary>
    public int Site => datacenter % OwnCluster.Size;

    public string DatacenterName => $"dc{datacenter + 1}";

    public bool IsFounder => number == 1;

    public string Name => IsFounder ? DatacenterName : $"{DatacenterName}-{number}";

    public int[] Ports => ports;

    public IPEndPoint Http => new(IPAddress.Loopback, ports[0]);

    public IPEndPoint Gateway => new(IPAddress.Loopback, ports[1]);

    /// <summary>The address that all other silos use, or null if each has a proxy of its own in its settings.</summary>
    public IPEndPoint? PublicGateway { get; set; }

    /// <summary>The value of <c>--data</c>, in which the server creates <see cref="Folder"/>.</summary>
    public string Data => IsFounder ? root : Path.Combine(root, Name);

    public string Folder => Path.Combine(Data, DatacenterName);

    /// <summary>The flags with which it finds the store. A restart repeats them, even if the silos that they name are gone.</summary>
    public string[] JoinFlags { get; set; } = [];

    public SiloProcess? Process { get; set; }

    public bool IsExitReported { get; set; }
}
