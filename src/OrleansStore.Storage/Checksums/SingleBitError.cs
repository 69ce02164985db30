using System.Numerics;

namespace OrleansStore.Storage.Checksums;

/// <summary>Finds the one flipped bit that explains a CRC-32C mismatch.</summary>
/// <remarks>
/// <para>A CRC is linear: for two messages of equal length, the difference between their checksums (the syndrome) depends only on which bits differ. The
/// syndrome of a single flipped bit depends only on its distance from the end, and all distances below 2^31 have different syndromes.</para>
/// <para>A mismatch is therefore explained by exactly one bit of the message, by one bit of the stored checksum, or by no single bit. A random syndrome matches
/// by chance with a probability of (bits / 2^32), so callers confirm the result with a second checksum.</para>
/// </remarks>
public static class SingleBitError
{
    private const uint ReflectedPolynomial = 0x82F63B78;

    /// <summary>The result of <see cref="Locate"/> if the flipped bit is in the stored checksum.</summary>
    public const long InChecksum = -2;

    /// <summary>The result of <see cref="Locate"/> if no single bit explains the mismatch.</summary>
    public const long None = -1;

    /// <summary>Finds the flipped bit of a message.</summary>
    /// <param name="expected">The stored checksum.</param>
    /// <param name="actual">The computed checksum of the message; differs from <paramref name="expected"/>.</param>
    /// <param name="messageBytes">The length of the message.</param>
    /// <returns>The bit's number (byte * 8 + bit, lowest bit first), <see cref="InChecksum"/> or <see cref="None"/>. Takes time linear in the length.</returns>
    public static long Locate(uint expected, uint actual, long messageBytes)
    {
        var syndrome = expected ^ actual;
        if (BitOperations.PopCount(syndrome) == 1)
        {
            return InChecksum;
        }

        // The last bit that enters the register is the highest bit of the last byte; each earlier bit is shifted through once more.
        var contribution = ReflectedPolynomial;
        for (var bit = (messageBytes * 8) - 1; bit >= 0; bit--)
        {
            if (contribution == syndrome)
            {
                return bit;
            }

            contribution = (contribution >> 1) ^ (ReflectedPolynomial & (0u - (contribution & 1)));
        }

        return None;
    }
}
