using System.Buffers.Text;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>A topology as text, for the command line of a datacenter that joins: it has no other way to learn how the datacenters are numbered.</summary>
internal static class TopologyText
{
    /// <summary>Writes a topology.</summary>
    public static string Write(Topology topology) => Base64Url.EncodeToString(topology.Encode());

    /// <summary>Parses the output of <see cref="Write"/>.</summary>
    /// <returns>The topology, or null if the text is invalid.</returns>
    public static Topology? Read(string text)
    {
        try
        {
            return Topology.Decode(Base64Url.DecodeFromChars(text));
        }
        catch (Exception exception) when (exception is FormatException or CorruptionException)
        {
            return null;
        }
    }
}
