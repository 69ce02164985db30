using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Contract;

/// <summary>The content of a <see cref="PutManyBody"/>.</summary>
/// <param name="Puts">Puts of different keys.</param>
/// <param name="IfAbsent">Whether each put requires that its key has no record.</param>
internal sealed record PutBatch(ImmutableArray<Operation> Puts, bool IfAbsent)
{
    public const int MaxPuts = 10_000;

    private static readonly string[] Names = ContractJson.NamesOf<PutManyBody>();

    /// <summary>The size of a put, as <see cref="StoreLimits.MaxTransactionBytes"/> counts it.</summary>
    public static int SizeOf(Operation put) => put.Key.Bytes.Length + put.Value.Length + put.ContentType.Length;

    /// <summary>Reads a body. The result does not refer to it.</summary>
    /// <exception cref="MalformedJsonException">The body is invalid.</exception>
    public static PutBatch Read(ReadOnlySpan<byte> body, int maxValueBytes)
    {
        var json = new StrictJson(body) { OmitsNulls = true };
        var (puts, ifAbsent) = (ImmutableArray<Operation>.Empty, false);
        for (var seen = json.StartObject(); json.TryReadName(seen, Names, out var name);)
        {
            if (name == "puts")
            {
                puts = ReadPuts(ref json, maxValueBytes);
            }
            else
            {
                ifAbsent = json.ReadBoolean();
            }
        }

        json.End();
        return puts.IsEmpty ? throw json.Error("The batch has no puts. List them in 'puts'.") : new PutBatch(puts, ifAbsent);
    }

    public void Write(IBufferWriter<byte> buffer)
    {
        using var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { SkipValidation = true });
        json.WriteStartObject();
        json.WriteBoolean("ifAbsent"u8, IfAbsent);
        json.WriteStartArray("puts"u8);
        foreach (var put in Puts)
        {
            TransactionWriter.WritePutBody(json, put);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static ImmutableArray<Operation> ReadPuts(ref StrictJson json, int maxValueBytes)
    {
        var puts = ImmutableArray.CreateBuilder<Operation>();
        var reader = new TransactionReader(maxValueBytes, ValueText.ParseKey, ValueText.ParseTimeToLive);
        HashSet<StoreKey> keys = [];
        for (var i = 0; json.TryReadElement(i, MaxPuts); i++)
        {
            var put = reader.ReadPutBody(ref json);
            puts.Add(put.Keyspace is not null ? throw json.Error("A put of a batch cannot name a keyspace. Send the batch to /v1/keyspaces/NAME/batch/put.")
                : !keys.Add(put.Key) ? throw json.Error("The key is put twice. A batch may have each key only once.")
                : put);
        }

        return puts.DrainToImmutable();
    }
}
