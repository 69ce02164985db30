namespace OrleansStore.Service.Replicas.Messaging;

/// <summary>Issues the <see cref="CallId"/>s of this process's calls and queries. Safe for concurrent use.</summary>
/// <param name="tag">The tag of the process; null to take it from <paramref name="random"/>.</param>
/// <param name="random">Random bits for the first id, because a peer may still respond to the calls of a previous process.</param>
internal sealed class CorrelationIds(uint? tag, ulong random)
{
    private readonly uint _tag = tag ?? CallId.TagOf(random);
    private uint _last = (uint)random;

    public ulong Next() => CallId.Create(_tag, Interlocked.Increment(ref _last));
}
