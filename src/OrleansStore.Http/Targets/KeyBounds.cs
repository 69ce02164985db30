using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Targets;

/// <summary>The keys that a scan or watch asks for: those that begin with the prefix and lie in <c>[start, end)</c>. Empty means no bound.</summary>
internal readonly record struct KeyBounds(byte[] Prefix, byte[] Start, byte[] End)
{
    // A bound may be the successor of the longest key, which is one byte longer.
    private const int MaxBoundBytes = StoreLimits.MaxKeyBytes + 1;

    /// <summary>Reads the percent-encoded query parameters.</summary>
    /// <exception cref="ProblemException">A parameter is malformed or too long.</exception>
    public static KeyBounds Read(string? prefix, string? start, string? end) =>
        new(Read(prefix, "prefix", StoreLimits.MaxKeyBytes), Read(start, "start", MaxBoundBytes), Read(end, "end", MaxBoundBytes));

    /// <summary>Whether a scan can be at this position. A position need not be a key with a record, and may follow the last one of the prefix.</summary>
    public bool Contains(ReadOnlySpan<byte> position) =>
        position.SequenceCompareTo(Prefix) >= 0 && position.SequenceCompareTo(Start) >= 0 && (End.Length == 0 || position.SequenceCompareTo(End) < 0);

    private static byte[] Read(string? text, string name, int maxBytes) =>
        KeyText.TryReadBytes(text, name, maxBytes, out var bytes) is { } problem ? throw new ProblemException(problem) : bytes;
}
