using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The rules by which one bucket indexes the documents of a collection. Immutable.</summary>
/// <param name="Version">As in <see cref="CollectionState"/>.</param>
/// <param name="MinVersion">As in <see cref="CollectionState"/>.</param>
/// <param name="Builds">The maintained builds.</param>
/// <param name="Hashes">The hashes of the bucket. Until its first split, a bucket has no other way to know which claims it holds.</param>
internal sealed record CollectionCopy(ulong Version, int MinVersion, ImmutableArray<IndexBuild> Builds, HashRange Hashes)
{
    private static readonly byte[] VersionsMark = Encoding.UTF8.GetBytes($"{{\"name\":\"{DocumentVersion.IndexName}\"");

    public bool Exists => MinVersion > 0;

    public static CollectionCopy Of(CollectionState state, HashRange hashes) => new(
        state.Version, state.MinVersion, [.. state.Builds.Where(static build => build.IsMaintained).Select(static build => build with { Problems = [] })],
        hashes);

    public static CollectionCopy Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        _ = reader.List(static list => list.Id());
        return new CollectionCopy(
            reader.Number(), (int)reader.Count(int.MaxValue), reader.List(IndexBuild.Read),
            new((uint)reader.Count(uint.MaxValue), reader.Byte(), reader.Byte()));
    }

    /// <summary>Whether queries may use a build. The encoding begins with those builds, so that a query need not decode the definitions.</summary>
    public static bool Serves(ReadOnlyMemory<byte> bytes, UInt128 build)
    {
        var reader = new FieldReader(bytes);
        for (var left = reader.Number(); left > 0; left--)
        {
            if (reader.Id() == build)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether an encoded copy has <see cref="DocumentVersion.Index"/>. No other text in it can have the quotes of the mark.</summary>
    public static bool HasVersions(ReadOnlySpan<byte> bytes) => bytes.IndexOf(VersionsMark) >= 0;

    public byte[] Encode() => new FieldWriter().List([.. Builds.Where(static build => build.IsStrict)], static (writer, build) => writer.Id(build.Id))
        .Number(Version).Count(MinVersion).List(Builds, IndexBuild.Write).Number(Hashes.Number).Number(Hashes.FoundingBits).Number(Hashes.Splits).ToArray();
}
