using System.Globalization;

namespace OrleansStore.Buckets.Steps;

/// <summary>
/// Parses and formats numbers stored in records: an optional minus sign and decimal digits. It does not use the runtime's parser, whose rules could change
/// between versions and make replicas diverge.
/// </summary>
internal static class DecimalNumber
{
    // The most digits of a 64-bit number; more are refused, even if they are zeros.
    private const int MaxDigits = 19;

    /// <returns>False if the text is not a 64-bit integer.</returns>
    public static bool TryParse(ReadOnlySpan<byte> text, out long number)
    {
        number = 0;
        var isNegative = text.Length > 0 && text[0] == '-';
        var digits = isNegative ? text[1..] : text;
        if (digits.Length is 0 or > MaxDigits || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return false;
        }

        // 19 digits fit into 64 bits without a sign.
        ulong magnitude = 0;
        foreach (var digit in digits)
        {
            magnitude = (10 * magnitude) + (ulong)(digit - '0');
        }

        number = unchecked(isNegative ? -(long)magnitude : (long)magnitude);
        return magnitude <= long.MaxValue + (isNegative ? 1UL : 0UL);
    }

    public static byte[] Format(long number)
    {
        Span<byte> text = stackalloc byte[1 + MaxDigits];
        number.TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        return text[..length].ToArray();
    }
}
