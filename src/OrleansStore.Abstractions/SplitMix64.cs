namespace OrleansStore;

/// <summary>The SplitMix64 generator (Steele, Lea and Flood, "Fast splittable pseudorandom number generators", 2014).</summary>
/// <remarks>
/// It replaces the runtime's generator so that a seed gives the same run after a runtime upgrade. It is not thread-safe and not suitable for secrets.
/// </remarks>
/// <param name="seed">Any number; equal seeds give equal sequences.</param>
public sealed class SplitMix64(ulong seed) : IRandomSource
{
    private ulong _state = seed;

    /// <inheritdoc/>
    public ulong NextUInt64()
    {
        unchecked
        {
            _state += 0x9E3779B97F4A7C15UL;
            var z = _state;
            z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
            z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
            return z ^ (z >> 31);
        }
    }

    /// <summary>Creates an independent generator, seeded with one value drawn from this one.</summary>
    public SplitMix64 Fork() => new(NextUInt64());
}
