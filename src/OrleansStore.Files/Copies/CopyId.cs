using System.Globalization;

namespace OrleansStore.Files.Copies;

/// <summary>Identifies one attempt to store a block on one disk. A block record names it once, before its deadline, or never.</summary>
/// <param name="Random">Random bits.</param>
/// <param name="Deadline">The applied time of the content's bucket from which no write can name the copy.</param>
internal readonly record struct CopyId(ulong Random, WallTime Deadline)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Random:x16}-{Deadline.UnixMilliseconds:x}");
}
