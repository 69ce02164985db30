using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using DNS.Protocol;
using DNS.Protocol.ResourceRecords;

namespace OrleansStore.Consul.Dns;

/// <summary>Encodes one message, and compresses the names of its records (RFC 1035, section 4.1.4), which the library cannot do.</summary>
/// <remarks>A record is its name, type (2 bytes), class (2), time to live (4), length (2) and data. Numbers are big-endian.</remarks>
internal sealed class DnsWriter
{
    private const int PointerMark = 0xC000;
    private const int MaxPointer = 0x3FFF;

    // The priority, the weight and the port.
    private const int BytesBeforeServiceTarget = 6;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Dictionary<string, int> _offsets = [];

    /// <param name="header">The header, with the number of records in each section.</param>
    /// <param name="question">The question; null for none.</param>
    /// <param name="records">The records of all sections, in order.</param>
    public static byte[] Write(Header header, Question? question, IEnumerable<IResourceRecord> records)
    {
        var writer = new DnsWriter();
        writer._bytes.Write(header.ToArray());
        if (question is not null)
        {
            writer.WriteEntry(question);
        }

        foreach (var record in records)
        {
            writer.WriteRecord(record);
        }

        return writer._bytes.WrittenSpan.ToArray();
    }

    private void WriteEntry(IMessageEntry entry)
    {
        WriteName(entry.Name.ToArray(), mayPoint: true);
        WriteUInt16((int)entry.Type);
        WriteUInt16((int)entry.Class);
    }

    private void WriteRecord(IResourceRecord record)
    {
        WriteEntry(record);
        BinaryPrimitives.WriteUInt32BigEndian(_bytes.GetSpan(sizeof(uint)), (uint)record.TimeToLive.TotalSeconds);
        _bytes.Advance(sizeof(uint));
        WriteUInt16(record.DataLength);
        if (record.Type == RecordType.SRV)
        {
            // RFC 2782 forbids a pointer in the target, but the record of its address may point to it.
            _bytes.Write(record.Data.AsSpan(0, BytesBeforeServiceTarget));
            WriteName(record.Data.AsSpan(BytesBeforeServiceTarget), mayPoint: false);
        }
        else
        {
            _bytes.Write(record.Data);
        }
    }

    // Each label of the name follows its length, and a zero ends the name.
    private void WriteName(ReadOnlySpan<byte> name, bool mayPoint)
    {
        for (; name[0] != 0; name = name[(1 + name[0])..])
        {
            var suffix = Encoding.Latin1.GetString(name);
            if (mayPoint && _offsets.TryGetValue(suffix, out var offset))
            {
                WriteUInt16(PointerMark | offset);
                return;
            }

            if (_bytes.WrittenCount <= MaxPointer)
            {
                _offsets.TryAdd(suffix, _bytes.WrittenCount);
            }

            _bytes.Write(name[..(1 + name[0])]);
        }

        _bytes.Write(name[..1]);
    }

    private void WriteUInt16(int value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(_bytes.GetSpan(sizeof(ushort)), (ushort)value);
        _bytes.Advance(sizeof(ushort));
    }
}
