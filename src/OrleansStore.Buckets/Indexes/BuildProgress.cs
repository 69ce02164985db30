using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The stored position of a bucket's pass over the documents of a collection. Immutable.</summary>
/// <param name="Builds">The builds of the pass.</param>
/// <param name="Next">The key of the first document that it has not finished; empty at its end.</param>
/// <param name="Problems">The first documents that do not fit each build.</param>
internal sealed record BuildProgress(
    ImmutableArray<UInt128> Builds, ReadOnlyMemory<byte> Next, ImmutableArray<(UInt128 Build, DocumentProblem Problem)> Problems)
{
    public static BuildProgress Read(FieldReader reader) => new(
        reader.List(static list => list.Id()), reader.Bytes(), reader.List(static list => (list.Id(), new DocumentProblem(list.Text(), list.Text()))));

    public FieldWriter Write(FieldWriter writer) => writer.List(Builds, static (list, build) => list.Id(build)).Bytes(Next.Span)
        .List(Problems, static (list, each) => list.Id(each.Build).Text(each.Problem.Id).Text(each.Problem.Message));

    public BuildProgress With(UInt128 build, DocumentProblem problem) =>
        Problems.Contains((build, problem)) || Problems.Count(each => each.Build == build) >= IndexLimits.MaxProblems
            ? this
            : this with { Problems = Problems.Add((build, problem)) };
}

/// <summary>The result of <see cref="IndexStep.Build"/>.</summary>
/// <param name="Progress">The new position.</param>
/// <param name="Visited">The number of the bucket's documents before it.</param>
/// <param name="Needs">The entries that the next step can add only with tickets.</param>
/// <param name="Revision">The revision of the bucket, which only the writes of users raise.</param>
internal sealed record BuildReport(BuildProgress Progress, long Visited, ImmutableArray<Claimant> Needs, Revision Revision)
{
    public static BuildReport Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        return new BuildReport(BuildProgress.Read(reader), reader.Count(long.MaxValue), reader.List(Claimant.Read), new Revision(reader.Number()));
    }

    public byte[] Encode() => Progress.Write(new FieldWriter()).Count(Visited).List(Needs, Claimant.Write).Number(Revision.Value).ToArray();
}
