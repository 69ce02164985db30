namespace OrleansStore.Etcd.Protocol;

/// <summary>The version that the front reports, and the limits of that etcd with its default settings.</summary>
internal static class EtcdLimits
{
    /// <summary>Kubernetes asks for the progress of watches only from 3.5.13 on, and kubeadm refuses an external etcd below 3.5.24.</summary>
    public const string Version = "3.5.24";

    public const string ClusterVersion = "3.5.0";

    /// <summary>The largest encoded request that changes keys.</summary>
    public const int MaxWriteBytes = 1536 * 1024;

    /// <summary>The largest message that is read. It is above <see cref="MaxWriteBytes"/>, so that a request just above that gets etcd's own error.</summary>
    public const int MaxMessageBytes = 2 * 1024 * 1024;

    /// <summary>The largest request in a stream. Those of watches and keep-alives have no values.</summary>
    public const int MaxStreamedBytes = 64 * 1024;

    /// <summary>The most messages that a request may contain. The largest transaction has fewer. It is checked before they are built.</summary>
    public const int MaxNestedMessages = 4096;

    /// <summary>The most comparisons of a transaction, and the most steps of each branch.</summary>
    public const int MaxSteps = 128;

    public const long MinLeaseSeconds = 2;

    public const long MaxLeaseSeconds = 9_000_000_000;
}
