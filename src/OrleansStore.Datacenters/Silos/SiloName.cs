using System.Text;

namespace OrleansStore.Datacenters.Silos;

/// <summary>Identifies one run of a silo within its datacenter. A restarted silo has a different name.</summary>
/// <param name="Text">The name, which is not empty. The engine chooses its format.</param>
public readonly record struct SiloName(string Text)
{
    // FNV-1a, 32 bits.
    private const uint HashOffset = 2166136261;
    private const uint HashPrime = 16777619;

    /// <summary>
    /// A hash of the name that is the same in every process. Two silos with the same tag would lose each other's replies, but a collision among a few silos and
    /// 2^32 values is very unlikely.
    /// </summary>
    public uint Tag
    {
        get
        {
            var hash = HashOffset;
            foreach (var b in Encoding.UTF8.GetBytes(Text))
            {
                hash = unchecked((hash ^ b) * HashPrime);
            }

            return hash;
        }
    }

    /// <summary>The text.</summary>
    public override string ToString() => Text;
}
