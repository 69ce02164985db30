namespace OrleansStore.Files.Copies;

/// <summary>Decides when saving a round trip is worth more traffic, memory or staleness.</summary>
internal static class Distance
{
    private static readonly TimeSpan MinRoundTrip = TimeSpan.FromMilliseconds(10);

    public static bool IsLong(TimeSpan? roundTrip) => roundTrip >= MinRoundTrip;
}
