using System.Globalization;

namespace OrleansStore.Files.Copies;

/// <summary>The random id that a disk gets when it is first used. It is never 0.</summary>
internal readonly record struct DiskId(ulong Value)
{
    public static bool TryParse(ReadOnlySpan<char> text, out DiskId disk)
    {
        var isValid = ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value) && text.Length == 16 && value != 0;
        disk = new DiskId(value);
        return isValid;
    }

    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
