namespace OrleansStore.Files.Contents;

/// <summary>Combines CRC-32C checksums without reading the bytes.</summary>
internal static class ChecksumArithmetic
{
    // Polynomials over GF(2) are held with the coefficient of x^0 in the highest bit, as in the checksum itself.
    private const uint Modulus = 0x82F63B78;
    private const uint One = 1U << 31;

    /// <summary>Returns the checksum of two byte sequences, one after the other.</summary>
    public static uint Concatenate(uint first, uint second, long secondLength)
    {
        // Each byte that follows multiplies the first checksum by x^8.
        for (var factor = One >> 8; secondLength > 0; secondLength >>= 1, factor = Multiply(factor, factor))
        {
            first = (secondLength & 1) == 0 ? first : Multiply(first, factor);
        }

        return first ^ second;
    }

    private static uint Multiply(uint left, uint right)
    {
        var product = 0U;
        for (; left != 0; left <<= 1, right = (right >> 1) ^ ((right & 1) * Modulus))
        {
            product ^= (left & One) == 0 ? 0 : right;
        }

        return product;
    }
}
