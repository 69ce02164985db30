using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Tests.Access;

[Trait("Category", "Unit")]
public sealed class GrantsTests
{
    private static readonly byte[] Alphabet = [0, 1, 2, 0xFE, 0xFF];

    [Fact]
    public void KeyRangeSet_AgreesWithItsPrefixes_ForRandomRulesAndRanges()
    {
        // Every gap between two ranges starts at a key of this universe, so checking these keys decides whether a range is covered.
        var universe = KeysUpTo(3, [0, 1, 2, 3, 0xFE, 0xFF]);
        var bounds = KeysUpTo(2, Alphabet);
        var covered = 0;
        for (var seed = 0UL; seed < 300; seed++)
        {
            var random = new SplitMix64(seed);
            var prefixes = Enumerable.Range(0, random.Next(8)).Select(_ => bounds[random.Next(bounds.Count)]).ToList();
            var set = new KeyRangeSet(prefixes.Select(static prefix => ((ReadOnlyMemory<byte>)prefix, KeyRange.Of(NamespaceId.Default, prefix).End)));
            Assert.All(universe, key => Assert.Equal(HasPrefix(key), set.Contains(key)));
            for (var i = 0; i < 20; i++)
            {
                var (start, end) = (bounds[random.Next(bounds.Count)], bounds[random.Next(bounds.Count)]);
                var inside = universe.Where(key => Compare(key, start) >= 0 && (end.Length == 0 || Compare(key, end) < 0));
                var expected = HasPrefix(start) && inside.All(HasPrefix);
                covered += expected ? 1 : 0;
                Assert.True(expected == set.Contains(start, end), $"seed {seed}: [{Convert.ToHexString(start)}, {Convert.ToHexString(end)})");
            }

            bool HasPrefix(byte[] key) => prefixes.Exists(prefix => key.AsSpan().StartsWith(prefix));
        }

        Assert.InRange(covered, 500, 5500);
    }

    [Fact]
    public void Write_IncludesRead_ButNotLock()
    {
        var grants = GrantsOf(StoreRights.None, AccessRule.Of("app/", KeyRights.Write));

        Assert.True(grants.Covers("default", KeyRights.Read, "app/1"u8));
        Assert.True(grants.Covers("default", KeyRights.Write, "app/1"u8));
        Assert.False(grants.Covers("default", KeyRights.Lock, "app/1"u8));
        Assert.False(grants.Covers("default", KeyRights.Read, "app"u8));
        Assert.False(grants.CoversAny("orders", KeyRights.Read));
    }

    [Fact]
    public void RuleForAnyKeyspace_AddsToTheRulesOfANamedKeyspace()
    {
        var grants = GrantsOf(StoreRights.None, AccessRule.Of("a", KeyRights.Read, "*"), AccessRule.Of("b", KeyRights.Read, "orders"));
        var both = new KeyRange(NamespaceId.Default, "a"u8.ToArray(), "c"u8.ToArray());

        Assert.True(grants.Covers("orders", KeyRights.Read, both));
        Assert.False(grants.Covers("default", KeyRights.Read, both));
        Assert.True(grants.Covers("default", KeyRights.Read, "a1"u8));
    }

    [Theory]
    [InlineData(StoreRights.Monitor, false, false)]
    [InlineData(StoreRights.Operate, false, false)]
    [InlineData(StoreRights.Backup, true, false)]
    [InlineData(StoreRights.Admin, true, true)]
    public void StoreRight_ImpliesMonitor_AndOnlyItsOwnKeyRights(StoreRights right, bool readsAll, bool writesAll)
    {
        var grants = GrantsOf(right, AccessRule.Of("x", KeyRights.Lock, "orders"));
        var everything = new KeyRange(NamespaceId.Default);

        Assert.True(grants.Has(StoreRights.Monitor));
        Assert.Equal(readsAll, grants.Covers("orders", KeyRights.Read, everything));
        Assert.Equal(writesAll, grants.Covers("other", KeyRights.Write, everything));
        Assert.Equal(writesAll, grants.Has(StoreRights.Impersonate));
    }

    private static Grants GrantsOf(StoreRights rights, params AccessRule[] rules) =>
        new([.. rules.Select(rule => new RoleGrants(new AccessRole("role") { Rights = rights, Rules = [rule] }))]);

    private static int Compare(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right);

    private static List<byte[]> KeysUpTo(int length, byte[] alphabet) =>
        length == 0 ? [[]] : [[], .. KeysUpTo(length - 1, alphabet).SelectMany(rest => alphabet.Select(first => (byte[])[first, .. rest]))];
}
