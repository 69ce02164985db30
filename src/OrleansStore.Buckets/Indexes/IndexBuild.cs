using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>One set of entries for an index. Each has keys of its own, so that nothing of an earlier one shows in the next.</summary>
/// <param name="Id">Unique within the keyspace; zero for the name of a dropped index.</param>
/// <param name="Values">The definition, and the function from documents to values.</param>
/// <param name="Phase">The state.</param>
internal sealed record IndexBuild(UInt128 Id, IndexValues Values, IndexPhase Phase)
{
    // Names the encoding of values and keys. A later one needs only another build.
    private const byte FirstCodec = 1;
    private const byte UnitsCodec = 2;

    public string Name => Values.Definition.Name;

    /// <summary>Why the build failed.</summary>
    public ImmutableArray<DocumentProblem> Problems { get; init; } = [];

    /// <summary>Whether it replaces an index that programs could query, so that they wait for it.</summary>
    public bool IsReplacement { get; init; }

    /// <summary>Whether the schema declares it.</summary>
    public bool IsDeclared => Phase is IndexPhase.Building or IndexPhase.Ready or IndexPhase.Failed;

    /// <summary>Whether writes keep its entries right, and are refused for duplicates.</summary>
    public bool IsMaintained => IsDeclared || Phase == IndexPhase.Retiring;

    /// <summary>Whether a document that does not fit is refused. A router that knows the build to be ready may then query it.</summary>
    public bool IsStrict => Phase is IndexPhase.Building or IndexPhase.Ready;

    public static byte[] Encode(IndexDefinition definition) => IndexJson.Encode(writer => IndexJson.Write(writer, definition));

    /// <exception cref="CorruptionException">The bytes are no definition.</exception>
    public static IndexDefinition Decode(ReadOnlyMemory<byte> definition)
    {
        try
        {
            using var json = JsonDocument.Parse(definition);
            return IndexJson.ReadDefinition(json.RootElement);
        }
        catch (Exception reason) when (reason is JsonException or StoreException or InvalidOperationException)
        {
            throw new CorruptionException($"The definition of an index is invalid: {reason.Message}", reason);
        }
    }

    public static FieldWriter Write(FieldWriter writer, IndexBuild build) => writer.Number(build.Values.ReadsUnits ? UnitsCodec : FirstCodec)
        .Id(build.Id).Bytes(Encode(build.Values.Definition))
        .Number((byte)build.Phase).Flag(build.IsReplacement).List(build.Problems, static (list, problem) => list.Text(problem.Id).Text(problem.Message));

    public static IndexBuild Read(FieldReader reader) => reader.Byte() is var codec && codec is not (FirstCodec or UnitsCodec)
        ? throw new CorruptionException("An index has an encoding that this release does not know.")
        : new IndexBuild(reader.Id(), new(Decode(reader.Bytes()), codec == UnitsCodec), (IndexPhase)reader.Byte())
        {
            IsReplacement = reader.Flag(),
            Problems = reader.List(static list => new DocumentProblem(list.Text(), list.Text())),
        };
}
