namespace OrleansStore.Buckets.Tests.Locks;

[Trait("Category", "Unit")]
public sealed class LockNonceTests
{
    private static readonly string[] Keyspaces = ["default", "a", "b", "aa", "ab", "ba", "orders", "orders2", new('x', 63)];

    [Fact]
    public void Nonce_NamesOnlyItsOwnKeyspace()
    {
        var random = new SplitMix64(1);
        for (var i = 0; i < 2_000; i++)
        {
            var keyspace = Keyspaces[i % Keyspaces.Length];
            var nonce = LockNonce.Create(keyspace, random.NextUInt64());
            Assert.True(LockNonce.MayNameKeyspace(nonce));
            Assert.Equal([keyspace], Keyspaces.Where(name => LockNonce.Names(nonce, name)));

            var ofEarlierRelease = random.NextUInt64();
            Assert.DoesNotContain(Keyspaces, name => LockNonce.Names(ofEarlierRelease, name));
        }
    }

    // Clients and servers of different releases must compute the same nonce.
    [Fact]
    public void Nonce_KeepsItsLayout() => Assert.Equal(0xA76F83EFF8ABCDEFUL, LockNonce.Create("orders", 0x0123_4567_89AB_CDEF));

    [Fact]
    public void TokenList_IsRead_UpToItsLimit()
    {
        var random = new SplitMix64(2);
        for (var count = 1; count <= StoreLimits.MaxLocksPerWrite + 2; count++)
        {
            var tokens = Enumerable.Range(1, count).Select(i => new LockToken(Make.Key($"a,{i}"), new Revision((ulong)i), random.NextUInt64())).ToArray();
            var text = string.Join(',', tokens);
            Assert.Equal(count <= StoreLimits.MaxLocksPerWrite, LockToken.TryParseList(text, out var parsed));
            Assert.Equal(count <= StoreLimits.MaxLocksPerWrite ? tokens : [], parsed.ToArray());
            Assert.All([null, "", $"{text},", $",{text}", $"{text},x"], malformed => Assert.False(LockToken.TryParseList(malformed, out _)));
        }
    }
}
