using OrleansStore.Http;

namespace OrleansStore.Etcd.Calls;

/// <summary>The settings of one etcd front.</summary>
/// <param name="Keyspace">The name of the keyspace that it serves.</param>
/// <param name="Limits">The limits of all fronts.</param>
internal sealed record EtcdOptions(string Keyspace, HttpFacadeOptions Limits)
{
    /// <summary>The timeout of a request to the store, unless the caller's deadline is earlier. It is etcd's, and covers an election.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(7);

    /// <summary>How often an idle watch with <c>progress_notify</c> gets the current revision. It is the interval that kubeadm configures.</summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromSeconds(5);
}
