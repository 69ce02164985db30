using System.Buffers;
using System.Globalization;

namespace OrleansStore;

/// <summary>Parses the sizes in settings and arguments.</summary>
internal static class ByteSize
{
    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    /// <summary>Reads a size such as <c>65536</c>, <c>512M</c> or <c>1.5 GiB</c>, in any case, and rounds it to whole bytes.</summary>
    /// <remarks>kB, MB, GB and TB are powers of 1,000. K, M, G, T, KiB, MiB, GiB and TiB are powers of 1,024.</remarks>
    /// <returns>False also if the size exceeds <see cref="long.MaxValue"/>, or lies between zero and one byte.</returns>
    public static bool TryParse(string text, out long bytes)
    {
        var unitStart = text.AsSpan().LastIndexOfAny(NumberCharacters) + 1;
        var factor = FactorOf(text[unitStart..].Trim());
        var isValid = decimal.TryParse(text.AsSpan(0, unitStart).TrimStart(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && factor > 0 && number <= (decimal)long.MaxValue / factor && (number == 0 || number * factor >= 1);
        bytes = isValid ? (long)Math.Round(number * factor) : 0;
        return isValid;
    }

    private static long FactorOf(string unit) => unit.ToUpperInvariant() switch
    {
        "" or "B" => 1,
        "KB" => 1_000,
        "MB" => 1_000_000,
        "GB" => 1_000_000_000,
        "TB" => 1_000_000_000_000,
        "K" or "KIB" => 1L << 10,
        "M" or "MIB" => 1L << 20,
        "G" or "GIB" => 1L << 30,
        "T" or "TIB" => 1L << 40,
        _ => 0,
    };
}
