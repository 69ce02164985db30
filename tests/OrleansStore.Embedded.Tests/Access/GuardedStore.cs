using System.Security.Claims;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>Datacenters in virtual time with users, a root token and an audit log. Calls go to the first datacenter unless they name another.</summary>
internal sealed class GuardedStore : IAuditLog, IRootTokenSource, IDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    private readonly string _rootToken = AccessTokens.Create();

    public GuardedStore(int count = 1, int buckets = 2)
    {
        var router = new RouterOptions { Access = new AccessOptions { AuditLog = this, RootToken = this, Grace = Grace } };
        Datacenters = new VirtualCluster(new() { Datacenters = count, BucketCount = buckets, Router = router });
    }

    public VirtualCluster Datacenters { get; }

    public List<AuditEvent> Audit { get; } = [];

    public ClaimsPrincipal Anonymous { get; } = new();

    public Caller Root => Authenticate(_rootToken);

    TokenHash? IRootTokenSource.Hash => TokenHash.Of(_rootToken);

    public static StoreKey Key(string text) => StoreKey.FromText(text);

    public static Operation PutOf(string key, LeaseId? lease = null) => Operation.Put(Key(key), "1"u8.ToArray(), owner: lease?.Owner);

    public static CommitRequest Put(string key, RequestId id = default, LeaseId? lease = null) => new(Transaction.Of(PutOf(key, lease)), new(id));

    public static GetRequest Get(string key, ReadConsistency consistency = ReadConsistency.Linearizable) => new(Key(key), consistency);

    public AccessControl AccessOf(int number) => Datacenters[number].Store.Access!;

    public void SetMode(AccessMode mode)
    {
        for (var number = 1; number <= Datacenters.Count; number++)
        {
            AccessOf(number).SetStoredMode(mode);
        }
    }

    /// <summary>Creates a user with a role of the same name.</summary>
    public Caller AddUser(string name, params AccessRule[] rules) => AddUser(name, StoreRights.None, rules);

    public Caller AddUser(string name, StoreRights rights, params AccessRule[] rules)
    {
        SetRights(name, rights, rules);
        return name == AccessUser.AnonymousName ? AccessOf(1).Authenticator.Anonymous : Authenticate(AddToken(name));
    }

    public void SetRights(string user, StoreRights rights, params AccessRule[] rules)
    {
        Change(table => RoleChanges.Put(table, new AccessRole($"of-{user}") { Rights = rights, Rules = [.. rules] }, mustBeNew: false));
        Change(table => UserChanges.Put(table, user, [$"of-{user}"], mustBeNew: false));
    }

    public string AddToken(string user, TimeSpan? timeToLive = null) =>
        Change(table => CredentialChanges.Create(table, new(user, TimeToLive: timeToLive), AccessOf(1).Wall())).Token!;

    public void Revoke(Caller caller) => Change(table => CredentialChanges.Delete(table, caller.Credential!.Id));

    public T Change<T>(Func<AccessTable, TableChange<T>> plan) => Datacenters.Run(1, (_, _) => TableWriter.CommitAsync(AccessOf(1), plan, Timeout, default));

    public Caller Authenticate(string token, int through = 1) =>
        Datacenters.Run(through, (_, _) => AccessOf(through).Authenticator.AuthenticateTokenAsync(token, default));

    public Task<T> Start<T>(ClaimsPrincipal caller, StoreRequest<T> request, int through = 1, string keyspace = "default", TimeSpan? timeout = null) =>
        Start(through, keyspace, store => store.ExecuteAsync(request, new(timeout ?? Timeout, caller), default).AsTask());

    public Task<T> Start<T>(int through, string keyspace, Func<IStoreService, Task<T>> call) => Task.Factory.StartNew(
        async () => await call(await Datacenters[through].Store.OpenKeyspaceAsync(keyspace, default)),
        CancellationToken.None,
        TaskCreationOptions.None,
        Datacenters.ProcessOf(through).Scheduler).Unwrap();

    public T Execute<T>(ClaimsPrincipal caller, StoreRequest<T> request, int through = 1, string keyspace = "default") =>
        Finish(Start(caller, request, through, keyspace));

    public StoreException Refuse<T>(ClaimsPrincipal caller, StoreRequest<T> request, int through = 1, string keyspace = "default") =>
        Assert.Throws<StoreException>(() => Execute(caller, request, through, keyspace));

    /// <summary>Starts a watch, and returns when it has opened or ended.</summary>
    public (List<WatchEvent> Events, Task<bool> End) Watch(ClaimsPrincipal caller, WatchRequest request, int through = 1)
    {
        List<WatchEvent> events = [];
        var end = Start(through, "default", async store =>
        {
            await foreach (var each in store.WatchAsync(request, caller, default))
            {
                events.Add(each);
            }

            return true;
        });
        Datacenters.World.RunUntil(() => events.Count > 0 || end.IsCompleted, TimeSpan.FromSeconds(10));
        return (events, end);
    }

    public T Finish<T>(Task<T> task)
    {
        Datacenters.World.RunUntil(() => task.IsCompleted, TimeSpan.FromSeconds(30));
        return task.GetAwaiter().GetResult();
    }

    public ErrorCode EndOf<T>(Task<T> task) => Assert.Throws<StoreException>(() => Finish(task)).Code;

    public void RunFor(double seconds) => Datacenters.World.RunFor(TimeSpan.FromSeconds(seconds));

    public double SecondsOf(Action action) => KeyspaceCalls.TimeOf(Datacenters, action).TotalSeconds;

    public void CutOff(int number) => Datacenters.Cut(number);

    public void Dispose() => Datacenters.Dispose();

    void IAuditLog.Write(AuditEvent entry) => Audit.Add(entry);

    void IRootTokenSource.Reload()
    {
    }
}
