namespace OrleansStore.Files.Copies;

/// <summary>A number of copies that can be read without a key, and their size.</summary>
internal readonly record struct PlaintextCount(long Copies, long Bytes)
{
    public static PlaintextCount operator +(PlaintextCount left, PlaintextCount right) => new(left.Copies + right.Copies, left.Bytes + right.Bytes);

    public static PlaintextCount operator -(PlaintextCount left, PlaintextCount right) => new(left.Copies - right.Copies, left.Bytes - right.Bytes);
}
