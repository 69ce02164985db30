namespace OrleansStore.Consul.Dns;

/// <summary>The kinds of names in a DNS query.</summary>
internal enum NameKind
{
    /// <summary>The name is outside the domain. The server does no recursion.</summary>
    Foreign,

    /// <summary>The name has no meaning.</summary>
    Unknown,

    /// <summary>The name belongs to a feature of Consul that the store does not have.</summary>
    Unsupported,

    /// <summary>The name only has names below it. It must exist, or a resolver that asks label by label (RFC 9156) stops there.</summary>
    Parent,

    Service,

    Node,

    /// <summary>The name encodes an IP address, as the target of an SRV record.</summary>
    Address,

    /// <summary>The name encodes an IP address below <c>in-addr.arpa</c> or <c>ip6.arpa</c>.</summary>
    Reverse,
}
