using DNS.Protocol.ResourceRecords;

namespace OrleansStore.Consul.Dns;

/// <summary>A record of the answer section, and the additional records that are sent or left out together with it.</summary>
internal sealed record DnsAnswer(IResourceRecord Record, params IReadOnlyList<IResourceRecord> Additional);
