using System.Net;

namespace OrleansStore.Silo.Settings;

/// <summary>The etcd front of one datacenter.</summary>
/// <param name="Address">Where it listens.</param>
/// <param name="Keyspace">The name of the keyspace that it serves.</param>
internal sealed record EtcdSettings(IPEndPoint Address, string Keyspace);
