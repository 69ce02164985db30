using System.Collections.Immutable;
using System.Text;

namespace OrleansStore.Buckets.Binary;

/// <summary>Reads the fields of a <see cref="FieldWriter"/>. Every method throws a <see cref="CorruptionException"/> for invalid bytes.</summary>
internal sealed class FieldReader(ReadOnlyMemory<byte> bytes)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    public bool IsAtEnd => _rest.IsEmpty;

    public ulong Number()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = Take(1).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw Invalid();
    }

    public long Count(long max) => Number() is var value && value <= (ulong)max ? (long)value : throw Invalid();

    public byte Byte() => (byte)Count(byte.MaxValue);

    public bool Flag() => Count(1) == 1;

    public WallTime Time() => new(Count(WallTime.MaxUnixMilliseconds));

    public UInt128 Id() => new(Number(), Number());

    /// <summary>Returns a slice of the source.</summary>
    public ReadOnlyMemory<byte> Bytes() => Take((int)Count(int.MaxValue));

    public string Text() => Encoding.UTF8.GetString(Bytes().Span);

    public ImmutableArray<T> List<T>(Func<FieldReader, T> read) => [.. Enumerable.Range(0, (int)Count(_rest.Length)).Select(_ => read(this))];

    private static CorruptionException Invalid() => new("The data of an index is truncated, or has a number beyond its range.");

    private ReadOnlyMemory<byte> Take(int count)
    {
        var taken = count <= _rest.Length ? _rest[..count] : throw Invalid();
        _rest = _rest[count..];
        return taken;
    }
}
