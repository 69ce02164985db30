namespace OrleansStore.TestKit.Stores;

/// <summary>Keys that no other test uses.</summary>
internal static class TestKeys
{
    private static int _count;

    /// <summary>A text that no other test of this run has. All have one length, so that none is a prefix of another.</summary>
    public static string Unique() => $"t{Interlocked.Increment(ref _count):D5}";
}
