using System.Net;
using OrleansStore.Client;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Tests.Support;
using static OrleansStore.Orleans.Tests.Support.Entries;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class MembershipTableTests
{
    private readonly StoreSilo _silo;
    private readonly string _cluster = StoreSilo.NewName();
    private readonly MembershipTable _table;

    public MembershipTableTests(StoreSilo silo) => (_silo, _table) = (silo, new MembershipTable(StoreSilo.Wrap(silo.Http), _cluster));

    [Fact]
    public async Task EmptyTable_HasVersionZeroAndAnETag()
    {
        await _table.InitializeMembershipTable(tryInitTableVersion: true);

        var table = await _table.ReadAll();

        Assert.Empty(table.Members);
        Assert.Equal(0, table.Version.Version);
        Assert.NotEmpty(table.Version.VersionEtag);
    }

    [Fact]
    public async Task Insert_KeepsEveryField_AndAdvancesTheVersion()
    {
        var entry = Member(1);
        (entry.SiloAddress, entry.RoleName, entry.UpdateZone, entry.FaultZone) = (SiloAddress.New(IPAddress.IPv6Loopback, 1, 5), "role", 2, 3);
        entry.AddSuspector(Silo(2), Noon.AddDays(1));
        var before = await InsertAsync(Member(3));

        var after = await InsertAsync(entry);

        await _table.InitializeMembershipTable(tryInitTableVersion: true);
        var row = await _table.ReadRow(entry.SiloAddress);
        Assert.Equal(entry.ToFullString(), Assert.Single(row.Members).Item1.ToFullString());
        Assert.Equal((2, after.Version), (after.Version.Version, row.Version));
        Assert.NotEqual(before.Version.VersionEtag, after.Version.VersionEtag);
        Assert.Empty((await _table.ReadRow(Silo(9))).Members);
    }

    [Fact]
    public async Task RejectedWrites_ChangeNothing()
    {
        var empty = await _table.ReadAll();
        var stale = await InsertAsync(Member(1, SiloStatus.Joining));
        Assert.True(await _table.UpdateRow(Member(1), stale.Members[0].Item2, stale.Version.Next()));
        var current = await _table.ReadAll();
        var (etag, next, dead) = (current.Members[0].Item2, current.Version.Next(), Member(1, SiloStatus.Dead));

        Assert.False(await _table.InsertRow(dead, next));
        Assert.False(await _table.InsertRow(Member(2), empty.Version.Next()));
        Assert.False(await _table.InsertRow(Member(2), stale.Version.Next()));
        Assert.False(await _table.InsertRow(Member(2), current.Version));
        Assert.False(await _table.UpdateRow(dead, etag, new TableVersion(next.Version, stale.Version.VersionEtag)));
        Assert.False(await _table.UpdateRow(dead, stale.Members[0].Item2, next));
        Assert.False(await _table.UpdateRow(dead, "nonsense", next));
        Assert.False(await _table.UpdateRow(Member(2), etag, next));

        var after = await _table.ReadAll();
        Assert.Equal((current.Version, etag), (after.Version, Assert.Single(after.Members).Item2));
    }

    [Fact]
    public async Task ConcurrentInserts_HaveOneWinner()
    {
        var next = (await _table.ReadAll()).Version.Next();

        Assert.Single(await Task.WhenAll(Enumerable.Range(1, 10).Select(i => _table.InsertRow(Member(i), next))), won => won);

        Assert.Single((await _table.ReadAll()).Members);
    }

    [Fact]
    public async Task Heartbeat_IsRead_AndKeepsTheETags()
    {
        var before = await InsertAsync(Member(1));

        await _table.UpdateIAmAlive(new MembershipEntry { SiloAddress = Silo(1), IAmAliveTime = Noon.AddHours(1) });

        Assert.True(await _table.UpdateRow(Member(1, SiloStatus.Stopping), before.Members[0].Item2, before.Version.Next()));
        var entry = Assert.Single((await _table.ReadAll()).Members).Item1;
        Assert.Equal((SiloStatus.Stopping, Noon.AddHours(1)), (entry.Status, entry.IAmAliveTime));
    }

    [Fact]
    public async Task Heartbeat_LeavesNoRecord_WhenTheRowIsGone()
    {
        await _table.UpdateIAmAlive(Member(1));

        Assert.Empty(await _silo.ListKeysAsync($"orleans/clusters/{{{_cluster}}}"));
    }

    [Fact]
    public async Task Cleanup_RemovesOnlyDeadRowsThatAreStrictlyOlder()
    {
        var (suspected, alive) = (Member(3, SiloStatus.Dead), Member(4, SiloStatus.Dead));
        suspected.AddSuspector(Silo(1), Noon.AddTicks(1));
        foreach (var entry in (MembershipEntry[])[Member(1), Member(2, SiloStatus.Joining), suspected, alive, Member(5, SiloStatus.Dead)])
        {
            await InsertAsync(entry);
        }

        alive.IAmAliveTime = Noon.AddTicks(1);
        await _table.UpdateIAmAlive(alive);

        await _table.CleanupDefunctSiloEntries(new DateTimeOffset(Noon.AddTicks(1)).ToOffset(TimeSpan.FromHours(2)));
        Assert.Equal([1, 2, 3, 4], (await _table.ReadAll()).Members.Select(row => row.Item1.SiloAddress.Generation).Order());
        await _table.CleanupDefunctSiloEntries(Noon.AddTicks(2));
        var table = await _table.ReadAll();
        Assert.Equal((2, 5), (table.Members.Count, table.Version.Version));
        Assert.Empty(await _silo.ListKeysAsync($"orleans/clusters/{{{_cluster}}}/heartbeats/"));
    }

    [Fact]
    public async Task Delete_RemovesOnlyTheNamedCluster()
    {
        var other = new MembershipTable(StoreSilo.Wrap(_silo.Http), _cluster + "}/silos/");
        await other.InsertRow(Member(1), (await other.ReadAll()).Version.Next());
        await InsertAsync(Member(1));
        await _table.UpdateIAmAlive(Member(1));

        await other.DeleteMembershipTableEntries(_cluster);

        Assert.Empty(await _silo.ListKeysAsync($"orleans/clusters/{{{_cluster}}}"));
        Assert.Single((await other.ReadAll()).Members);
    }

    [Fact]
    public async Task Scan_IsRejected_WhenALaterPageSawALaterVersion()
    {
        var keys = new MembershipKeys(_cluster);
        await InsertAsync(Member(1));
        var earlier = await _silo.Http.ScanAsync(new ScanOptions { Prefix = keys.Prefix.Bytes }).ToListAsync();
        await InsertAsync(Member(2));
        var later = await _silo.Http.ScanAsync(new ScanOptions { Prefix = keys.Prefix.Bytes }).ToListAsync();

        Assert.Null(MembershipScan.TryAssemble(keys, [earlier[0], .. later[1..]]));
    }

    [Fact]
    public async Task Read_Fails_WhenTheVersionWasDeleted()
    {
        await InsertAsync(Member(1));
        await _silo.Http.DeleteAsync(new MembershipKeys(_cluster).Version).ThrowIfNotApplied();

        Assert.Contains("_version was deleted", (await Assert.ThrowsAsync<OrleansException>(_table.ReadAll)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateways_AreTheActiveSilosWithAGatewayPort()
    {
        var withoutGateway = Member(2);
        withoutGateway.ProxyPort = 0;
        await InsertAsync(Member(1));
        await InsertAsync(withoutGateway);
        await InsertAsync(Member(3, SiloStatus.Joining));

        Assert.Equal([new Uri("gwy.tcp://127.0.0.1:30000/1")], await new GatewayList(_table, TimeSpan.FromMinutes(1)).GetGateways());
    }

    private async Task<MembershipTableData> InsertAsync(MembershipEntry entry)
    {
        Assert.True(await _table.InsertRow(entry, (await _table.ReadAll()).Version.Next()));
        return await _table.ReadAll();
    }
}
