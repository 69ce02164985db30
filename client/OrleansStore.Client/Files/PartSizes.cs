namespace OrleansStore.Client.Files;

/// <summary>The size of each part of an upload. It depends only on the arguments, so a resumed upload cuts the same parts.</summary>
/// <param name="First">The size of the first part.</param>
/// <param name="Grows">Whether later parts are larger, so that a file of unknown length can reach about 3 TiB.</param>
internal readonly record struct PartSizes(int First, bool Grows)
{
    public const int Min = 1 << 10;
    public const int Max = 1 << 30;

    private const int PartsOfFirstSize = 2000;
    private const int PartsPerDoubling = 1000;

    /// <param name="given">The size that the caller chose; null for none.</param>
    /// <param name="length">The length of the file; null if it is not known.</param>
    public static PartSizes For(int? given, long? length) => (given, length) switch
    {
        ({ } bytes, _) => new(bytes, Grows: false),
        (_, { } total) => new(BlocksPerPart(Math.Min(total, FileLimits.MaxFileBytes)) * FileLimits.MaxBlockBytes, Grows: false),
        _ => new(FileLimits.MaxBlockBytes, Grows: true),
    };

    /// <summary>Returns the size of a part, counted from 1.</summary>
    public int Of(int number) =>
        Grows && number > PartsOfFirstSize ? (int)Math.Min(Max, (long)First << (1 + ((number - PartsOfFirstSize - 1) / PartsPerDoubling))) : First;

    private static int BlocksPerPart(long length) => (int)(1 + (Math.Max(length - 1, 0) / ((long)FileLimits.MaxBlockBytes * FileLimits.MaxParts)));
}
