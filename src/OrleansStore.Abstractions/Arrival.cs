using System.Globalization;

namespace OrleansStore;

/// <summary>The time at which a file came to its path. Lifecycle rules count from it, because a move or an undeletion keeps the time of modification.</summary>
internal static class Arrival
{
    /// <summary>The stored header with that time. No client sees it.</summary>
    public const string Header = "arrived";

    public static StoreFileInfo Note(StoreFileInfo file, DateTimeOffset now) => BucketMarker.IsPath(file.Path)
        ? file
        : file with { Attributes = file.Attributes.WithHeader(Header, now.ToString("O", CultureInfo.InvariantCulture)) };

    public static DateTimeOffset Of(StoreFileInfo file) =>
        DateTimeOffset.TryParse(file.Attributes.Headers.GetValueOrDefault(Header), CultureInfo.InvariantCulture, out var time) && time > file.Modified
            ? time
            : file.Modified;
}
