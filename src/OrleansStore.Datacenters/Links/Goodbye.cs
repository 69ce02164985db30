using System.Text;

namespace OrleansStore.Datacenters.Links;

/// <summary>The reason for closing a connection, which is sent to the peer.</summary>
/// <remarks>Wire format: one byte (1 if the identities are incompatible, 2 for any other reason), followed by the text in UTF-8.</remarks>
/// <param name="IsRefusal">Whether the identities are incompatible, which makes an early retry pointless.</param>
/// <param name="Reason">The text for the status and the log.</param>
internal readonly record struct Goodbye(bool IsRefusal, string Reason)
{
    /// <summary>The reason given when this process closes its links during shutdown.</summary>
    public const string OwnStop = "this process is stopping";

    /// <summary>The end of the reason when one side has left the store. All releases send these words.</summary>
    public const string Removal = " was removed from the store";

    private const byte Refusal = 1;
    private const byte Other = 2;

    public byte[] Encode()
    {
        var text = Encoding.UTF8.GetBytes(Reason);
        return [IsRefusal ? Refusal : Other, .. text.AsSpan(0, Math.Min(text.Length, FrameFormat.MaxGoodbyeBytes - 1))];
    }

    /// <summary>Decodes a goodbye. The text is untrusted, so control characters are replaced before it is logged or shown.</summary>
    public static Goodbye Decode(ReadOnlySpan<byte> payload) =>
        new(payload[0] == Refusal, string.Concat(Encoding.UTF8.GetString(payload[1..]).Select(c => char.IsControl(c) ? '?' : c)));
}
