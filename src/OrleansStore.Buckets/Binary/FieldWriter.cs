using System.Buffers;
using System.Text;

namespace OrleansStore.Buckets.Binary;

/// <summary>Writes fields whose total size is not known beforehand. Numbers and lengths have seven bits in each byte, lowest first.</summary>
internal sealed class FieldWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new(128);

    public FieldWriter Number(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            _bytes.Write([(byte)((value & 0x7F) | 0x80)]);
        }

        _bytes.Write([(byte)value]);
        return this;
    }

    public FieldWriter Count(long value) => Number((ulong)value);

    public FieldWriter Flag(bool value) => Number(value ? 1u : 0);

    public FieldWriter Time(WallTime value) => Count(value.UnixMilliseconds);

    public FieldWriter Id(UInt128 value) => Number((ulong)(value >> 64)).Number((ulong)(value & ulong.MaxValue));

    public FieldWriter Bytes(ReadOnlySpan<byte> value)
    {
        Count(value.Length)._bytes.Write(value);
        return this;
    }

    public FieldWriter Text(string value) => Bytes(Encoding.UTF8.GetBytes(value));

    public FieldWriter List<T>(IReadOnlyCollection<T> items, Func<FieldWriter, T, FieldWriter> write) => items.Aggregate(Count(items.Count), write);

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}
