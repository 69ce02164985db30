namespace OrleansStore.Orleans.Records;

/// <summary>The part of a key that identifies a grain.</summary>
internal static class GrainSegments
{
    /// <summary>Returns two segments: the type and the key.</summary>
    public static string Of(GrainId grain) => $"{KeySegment.Of(grain.Type.AsSpan())}/{KeySegment.Of(grain.Key.AsSpan())}";
}
