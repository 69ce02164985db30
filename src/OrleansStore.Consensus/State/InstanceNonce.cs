namespace OrleansStore.Consensus.State;

/// <summary>A random number that tells the responses to this instance of a replica from those to an instance before a restart.</summary>
internal sealed class InstanceNonce(IRandomSource random)
{
    private ulong? _value;

    /// <summary>The number. Its top bit is clear, so that a counter can be added to it.</summary>
    public ulong Value => _value ??= random.NextUInt64() >> 1;
}
