using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Turns access control on, and sends requests with and without the necessary rights, also to processes that are starting or joining.</summary>
/// <remarks>The other workloads are anonymous, and that user gets all rights on keys, so their requests pass through the same decisions.</remarks>
internal sealed class SimAccess(SimCluster cluster) : SimUser(cluster)
{
    private const string Guarded = "guarded";
    private const string Granted = "granted/key";
    private const string Forbidden = "forbidden/key";

    private (string Id, string Token) _valid;
    private (string Id, string Token) _revoked;

    public override void Prepare()
    {
        Cluster.Machines.PutKeyspace(new KeyspaceWish(Guarded) { Buckets = 1 });
        Grant(AccessUser.AnonymousName, AccessRule.Of("", KeyRights.Read | KeyRights.Write | KeyRights.Lock, AccessRule.AnyKeyspace));
        Grant("app", AccessRule.Of("granted/", KeyRights.Read | KeyRights.Write, Guarded));
        (_valid, _revoked) = (CreateToken(), CreateToken());
        Change(table => CredentialChanges.Delete(table, _revoked.Id));
        SetMode(AccessMode.On);
    }

    public override void Finish()
    {
        var read = Cluster.Machines.Execute(Cluster.Any().Number, new GetRequest(StoreKey.FromText(Forbidden), ReadConsistency.Linearizable), Guarded).Result;
        Require(read.Status == ReadStatus.NotFound, VerifiedProperty.Access, $"the key that no caller may write is {read.Status}");

        Require(Cluster.Datacenters.All(Serves), VerifiedProperty.Liveness, "a healthy datacenter does not serve a valid token");
        Change(table => CredentialChanges.Delete(table, _valid.Id));
        _revoked = _valid;
        World.RunFor(AccessControl.MaxTableAge);
        Require(!Cluster.Datacenters.Any(Serves), VerifiedProperty.Access, "a healthy datacenter still serves a revoked token");
        Cluster.Reached("revocation obeyed");

        bool Serves(SimDatacenter datacenter) => Cluster.Machines.Finish(World.Outside.Start(() => SendAsync(datacenter, _valid.Token, Granted)));
    }

    protected override Task WorkAsync() => Task.WhenAll(Cluster.Datacenters.Select(_ => RepeatAsync(600, async () =>
    {
        var datacenter = Cluster.Any();
        var (token, key) = (Next(3) == 0 ? _revoked.Token : _valid.Token, Next(2) == 0 ? Forbidden : Granted);
        if (await SendAsync(datacenter, token, key))
        {
            Cluster.Reached("caller allowed");
            if (!IsAllowed(token, key))
            {
                Cluster.Checks.Report(new Violation(VerifiedProperty.Access, $"dc{datacenter.Number} served {key} to a caller without the right"));
            }
        }
    })));

    private bool IsAllowed(string token, string key) => token != _revoked.Token && key == Granted;

    /// <summary>Reads or writes a key, and returns whether that succeeded. A refusal of a caller who has the right fails the run.</summary>
    private async Task<bool> SendAsync(SimDatacenter datacenter, string token, string key)
    {
        try
        {
            return await datacenter.CallAsync(async store =>
            {
                var caller = await store.Access!.Authenticator.AuthenticateTokenAsync(token, CancellationToken.None);
                var (keyspace, context) = (await store.OpenKeyspaceAsync(Guarded, CancellationToken.None), new RequestContext(TimeSpan.FromSeconds(5), caller));
                var put = Operation.Put(StoreKey.FromText(key), SimMarks.Secret.ToArray());
                return Next(2) == 0
                    ? (await keyspace.WriteAsync(Transaction.Of(put), default, context, CancellationToken.None)).Result.Status == WriteStatus.Applied
                    : (await keyspace.ReadAsync(put.Key, ReadConsistency.Eventual, context, CancellationToken.None)).Result.Status
                        is ReadStatus.Found or ReadStatus.NotFound;
            });
        }
        catch (StoreException failure) when (failure.IsTransient || !IsAllowed(token, key))
        {
            Cluster.Reached($"caller {failure.Code}");
            return false;
        }
    }

    private void Grant(string user, AccessRule rule)
    {
        Change(table => RoleChanges.Put(table, new AccessRole($"of-{user}") { Rules = [rule] }, mustBeNew: false));
        Change(table => UserChanges.Put(table, user, [$"of-{user}"], mustBeNew: false));
    }

    private (string Id, string Token) CreateToken()
    {
        var created = Change(table => CredentialChanges.Create(table, new CredentialSpec("app"), Cluster[1].Silo!.Wall));
        return (created.Credential.Id, created.Token!);
    }

    private void SetMode(AccessMode mode)
    {
        Cluster.Machines.Run(1, (store, _) => store.Access!.Options.Modes!.SetAsync(mode, CancellationToken.None));
        Cluster.Machines.RunUntil(() => Cluster.Machines.Running.All(number => Cluster.Machines[number].Store.Access!.Mode == mode));
    }

    private T Change<T>(Func<AccessTable, TableChange<T>> plan) =>
        Cluster.Machines.Run(
            Cluster.Datacenters[0].Number,
            (store, context) => TableWriter.CommitAsync(store.Access!, plan, context.Timeout, CancellationToken.None));
}
