using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Sends a silo more requests than it has slots, and checks that another user still gets through.</summary>
internal sealed class SimFlood(SimCluster cluster) : SimUser(cluster)
{
    private const string Name = "flood";
    private const int Slots = 128;

    public override ClusterSettings Configure(ClusterSettings settings) => settings with { Router = settings.Router with { MaxInFlight = Slots } };

    public override void Prepare() => Cluster.Machines.PutKeyspace(new KeyspaceWish(Name) { Buckets = 1 });

    public override void Finish()
    {
        var end = World.Time + TimeSpan.FromMinutes(1);
        while (!Cluster.Machines.Finish(World.Outside.Start(TryWriteDuringFloodAsync)))
        {
            Require(World.Time < end, VerifiedProperty.Liveness, "a healthy store does not serve a user beside a flood");
            World.RunFor(TimeSpan.FromSeconds(1));
        }

        var flows = Cluster.Datacenters.SelectMany(static each => each.Store?.Admission!.List() ?? []);
        Require(
            World.Poll(() => flows.All(static flow => flow.Keyspace != Name || flow is { Running: 0, Waiting: 0 }), TimeSpan.FromSeconds(10)),
            VerifiedProperty.Liveness,
            "a flood has ended, but its requests still hold slots");
    }

    protected override Task WorkAsync() => RepeatAsync(maxPauseMs: 8_000, TryWriteDuringFloodAsync);

    private static Transaction PutOf(string key) => Transaction.Of(Operation.Put(StoreKey.FromText(key), new byte[1]));

    private async Task<bool> TryWriteDuringFloodAsync()
    {
        var (quiet, isApplied) = (new CommitRequest(PutOf("quiet"), default), false);
        await TryAsync(async store =>
        {
            var (own, context) = (await store.OpenKeyspaceAsync(Name, default), new RequestContext(TimeSpan.FromSeconds(3), Insider));
            var flood = Task.WhenAll(Enumerable.Range(0, Slots + 32).Select(Task (number) => number % 4 == 0
                ? own.WriteAsync(PutOf("loud"), default, context, default).AsTask()
                : own.ScanAsync(new ScanRequest(NamespaceId.Default), context, default).AsTask()));
            isApplied = (await own.ExecuteAsync(quiet, Administrator with { Timeout = context.Timeout }, default)).Result.Status == WriteStatus.Applied;
            await flood;
        });
        Require(quiet.Refusal is null, VerifiedProperty.Liveness, $"a flood has shut out another user: {quiet.Refusal}");
        return isApplied;
    }
}
