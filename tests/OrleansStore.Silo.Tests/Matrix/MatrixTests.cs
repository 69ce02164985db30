namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>Crosses every kind of stored data with every mechanism that acts on all data.</summary>
/// <remarks>The fronts have fixed timeouts of a few seconds, so no other test may share the process.</remarks>
[CollectionDefinition(nameof(MatrixTests), DisableParallelization = true), Collection(nameof(MatrixTests))]
public sealed class MatrixTests
{
    // An x means that the mechanism applies. A capital letter names the reason why it does not, and the test then asserts that it does not.
    private const string Table = """
        kind            encrypt  rotate  restore  quota  file-quota  ttl  access  move  witness  async  refill  disk  inodes  memory  split
        record          x        x       x        x      F           x    x       x     x        x      x       x     x       x       x
        transaction     x        x       x        x      F           x    x       x     x        x      x       x     x       x       x
        document        x        x       x        x      F           x    x       x     x        x      x       x     x       x       x
        job             x        x       x        x      F           J    x       x     x        x      x       x     x       x       x
        lock            x        x       H        C      F           L    x       x     x        x      x       x     x       x       x
        lease           N        N       H        C      F           L    x       x     x        x      x       x     x       x       x
        leased-record   x        x       x        x      F           L    x       x     x        x      x       x     x       x       x
        inline-file     x        x       x        x      x           x    x       x     x        x      x       x     x       x       x
        block-file      x        x       x        x      x           x    x       x     x        B      x       x     x       x       x
        file-of-parts   x        x       x        x      x           x    x       x     x        B      x       x     x       x       x
        deleted-file    x        x       P        x      x           L    x       x     x        B      x       x     x       x       x
        open-upload     x        x       P        x      x           L    x       x     x        B      x       x     x       x       x
        s3-bucket       x        x       x        x      F           M    x       x     x        x      x       x     x       x       x
        s3-object       x        x       x        x      x           x    x       x     x        B      x       x     x       x       x
        s3-version      x        x       x        x      x           K    x       x     x        B      x       x     x       x       x
        etcd-key        x        x       x        x      F           R    x       x     x        x      x       x     x       x       O
        etcd-lease      N        N       H        C      F           R    V       x     x        x      x       x     x       x       O
        consul-key      x        x       x        x      F           R    x       x     x        x      x       x     x       x       O
        consul-session  x        x       H        C      F           R    V       x     x        x      x       x     x       x       O
        service         x        x       x        x      F           R    x       x     x        x      x       x     x       x       O
        user            x        x       x        D      D           D    x       D     D        x      x       x     x       x       x
        """;

    private static readonly Dictionary<string, string> Exemptions = new()
    {
        ["B"] = "By default, only the synchronous datacenters keep blocks.",
        ["C"] = "Locks and leases are exempt from quotas, so that programs can coordinate a cleanup.",
        ["D"] = "Users are in the keyspace default, whose placement is fixed and whose limits do not apply to them.",
        ["F"] = "It has no bytes of files.",
        ["H"] = "It belongs to a holder that the restored store does not know.",
        ["J"] = "A job stays until it has run.",
        ["K"] = "An old version is kept until it is deleted by its id.",
        ["L"] = "It has its own lifetime: that of a lock, a lease, an upload or the history.",
        ["M"] = "A bucket outlives its objects.",
        ["N"] = "It has no name or content to search the disk for. It must still survive.",
        ["O"] = "Its keyspace has one bucket, which never splits.",
        ["P"] = "A backup has only the files that are present.",
        ["R"] = Mechanisms.FrontRefusesTimeToLive,
        ["V"] = "It has no key, so every user of the keyspace may see it.",
    };

    private static readonly string[][] Rows =
        [.. Table.Split('\n').Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))];

    public static IEnumerable<object[]> Columns => Rows[0].Skip(1).SelectMany(static name => new object[][] { [name, false], [name, true] });

    [Theory, Trait("Category", "Slow")]
    [MemberData(nameof(Columns))]
    public Task Mechanism_TreatsEveryKindOfData_AsTheTableSays(string mechanism, bool usesTables)
    {
        var index = Array.IndexOf(Rows[0], mechanism);
        var cells = DataKinds.All.Select(kind => new Cell(kind, Exemptions.GetValueOrDefault(Rows.Single(row => row[0] == kind.Name)[index])));
        return new Column([.. cells], usesTables).RunAsync(Mechanisms.All.Single(each => each.Name == mechanism).Run);
    }

    [Fact, Trait("Category", "Unit")]
    public void Table_HasACell_ForEveryKindAndMechanism()
    {
        Assert.Equal(Mechanisms.All.Select(static mechanism => mechanism.Name), Rows[0].Skip(1));
        Assert.Equal(DataKinds.All.Select(static kind => kind.Name), Rows.Skip(1).Select(static row => row[0]));
        Assert.All(Rows, static row => Assert.Equal(Rows[0].Length, row.Length));
        Assert.Equal(Exemptions.Keys.Append("x").ToHashSet(), Rows.Skip(1).SelectMany(static row => row.Skip(1)).ToHashSet());
    }

    [Fact, Trait("Category", "Unit")]
    public void Table_Covers_EveryFeatureOfTheProduct()
    {
        string[] features = [.. ProductFeatures.List()];
        string[] known =
        [
            .. DataKinds.All.SelectMany(static kind => kind.Covers),
            .. Mechanisms.All.SelectMany(static mechanism => mechanism.Covers),
            .. ProductFeatures.Unrelated.SelectMany(static group => group.Features),
        ];

        var missing = string.Join(", ", features.Except(known));
        Assert.True(missing.Length == 0, $"The matrix lacks {missing}. Add a row to DataKinds, a column to Mechanisms, or a reason to ProductFeatures.");
        Assert.Empty(known.Except(features));
    }
}
