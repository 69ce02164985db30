using System.Text;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Users, roles and credentials in a restore.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class RestoredAccessTests : IDisposable
{
    private static readonly AccessRole Reader = new("reader") { Rules = [new AccessRule("default", "app/"u8.ToArray(), KeyRights.Read)] };

    private readonly RestoreScene _scene = new(MasterKeys.Parse(Encoding.ASCII.GetBytes(MasterKeys.NewKey()), "the test"));

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MissingUsersAndRoles_AreAdded_AndCredentialsOnlyOnRequest(bool withCredentials)
    {
        var original = _scene.Start(datacenters: 1);
        Change(original, static table => RoleChanges.Put(table, Reader, mustBeNew: true));
        Change(original, static table => UserChanges.Put(table, AccessUser.AnonymousName, ["reader"], mustBeNew: false));
        var (app, ops) = (AddUser(original, "app", "reader"), AddUser(original, "ops", "admin"));
        foreach (var number in Enumerable.Range(0, 130))
        {
            Change(original, table => UserChanges.Put(table, $"user-{number}", [], mustBeNew: true));
        }

        var spec = new RestoreSpec(original.TakeBackup()) { WithCredentials = withCredentials };
        var store = _scene.Start(datacenters: 1);
        var ownOps = AddUser(store, "ops");

        var context = ClusterCalls.Context with { Principal = InternalPrincipal.Store };
        var done = store.Await(store.Run(1, async () => await store[1].Store.ExecuteAsync(new RestoreRequest(spec), context, CancellationToken.None)));

        var table = store.Run(1, async () => await store.RouterOf(1).Access.GetCurrentTableAsync(CancellationToken.None));
        Assert.Equal(133, table.UserCount);
        Assert.Equal(["reader"], table.FindUser("app")!.Roles.ToArray());
        Assert.Single(table.FindRole("reader")!.Rules);
        Assert.Equal((withCredentials, withCredentials), (table.FindCredential(app) is not null, !table.Anonymous.Roles.IsEmpty));

        // The store's own user of that name gets neither the roles nor the token of the original's administrator.
        Assert.Equal((0, true, false), (table.FindUser("ops")!.Roles.Length, table.FindCredential(ownOps) is not null, table.FindCredential(ops) is not null));
        Assert.Contains(done.Notes, static note => note.EndsWith("stay as they are: ops.", StringComparison.Ordinal));
        Assert.Contains(done.Notes, static note => note.Contains("ostore access mode on", StringComparison.Ordinal));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void BackupOfAClosedStore_IsRestoredOnlyIntoAClosedOne(bool isRescue)
    {
        var original = _scene.Start(datacenters: 1);
        original.Write("salary", "confidential");
        original.RouterOf(1).Access.SetStoredMode(AccessMode.On);
        var id = Administer(original, isRescue ? new RescueRequest(null, fillFrom: null, isDryRun: false) : new CreateBackupRequest(null)).Backup!.Value;
        var store = _scene.Start(datacenters: 1);

        Assert.All([null, "default"], keyspace => Assert.Matches("access mode on", store.Refuse(new RestoreSpec(id) { Keyspace = keyspace }).Message));

        Assert.Empty(store.List());
        store.RouterOf(1).Access.SetStoredMode(AccessMode.On);
        Assert.Equal(1, Administer(store, new RestoreRequest(new RestoreSpec(id))).Records);

        static OperationStatus Administer(VirtualCluster store, StoreRequest<OperationStatus> request) => store.Await(store.Run(
            1, async () => await store[1].Store.ExecuteAsync(request, ClusterCalls.Context with { Principal = InternalPrincipal.Store }, default)));
    }

    [Fact]
    public void Check_RefusesAMergeThatExceedsTheMemory_ThoughItsFirstChangeFits()
    {
        var users = Enumerable.Range(1, 1000).Select(static id => AccessRecords.Put(new AccessUser($"u{id}") { Id = (ulong)id }));
        var merge = new AccessMerge(AccessRecords.Preview(AccessTable.Empty, users), withCredentials: false);

        merge.Check(AccessTable.Empty, WallTime.Zero, new MemoryPlan(8 << 20));

        Assert.Equal(ErrorCode.QuotaExceeded, Assert.Throws<StoreException>(() => merge.Check(AccessTable.Empty, WallTime.Zero, new MemoryPlan(4 << 20))).Code);
    }

    [Fact]
    public void Credentials_NeedAnAdministratorsToken_EvenWithTheModeOff()
    {
        var store = _scene.Start(datacenters: 1);

        Assert.Equal(ErrorCode.Unauthenticated, store.Refuse(new RestoreSpec(store.TakeBackup()) { WithCredentials = true }).Code);
    }

    /// <returns>The id of the user's token.</returns>
    private static string AddUser(VirtualCluster store, string name, params string[] roles)
    {
        Change(store, table => UserChanges.Put(table, name, [.. roles], mustBeNew: true));
        return Change(store, table => CredentialChanges.Create(table, new CredentialSpec(name), store.RouterOf(1).Wall)).Credential.Id;
    }

    private static T Change<T>(VirtualCluster store, Func<AccessTable, TableChange<T>> plan) =>
        store.Run(1, async () => await TableWriter.CommitAsync(store.RouterOf(1).Access, plan, TimeSpan.FromSeconds(10), CancellationToken.None));
}
