using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Issues the smaller administrative commands at any moment. None of them may disturb the other workloads.</summary>
internal sealed class SimMaintenance(SimCluster cluster) : SimUser(cluster)
{
    // The commands that change revisions or break locks get a keyspace of their own, because the checkers count the revisions of the others.
    private const string Scratch = "scratch";
    private const string Spare = "spare";

    private ulong _lastNumber;

    public override void Prepare() => Cluster.Machines.PutKeyspace(new KeyspaceWish(Scratch) { Buckets = 1 });

    protected override Task WorkAsync()
    {
        Func<Task>[] commands =
        [
            () => Console.IssueAsync(new BucketSnapshotRequest(AnyBucket()), Cluster.WorkKeyspace),
            () => Console.IssueAsync(new BucketTransferRequest(AnyBucket(), Cluster.Any().Home), Cluster.WorkKeyspace),
            () => Console.IssueAsync(new FinalizeUpgradeRequest()),
            () => Console.IssueAsync(new AdvanceRevisionsRequest(0), Scratch),
            () => Console.IssueAsync(new OrderedRequest(new([OrderedStep.LiftRevision(new Revision(1_000 * ++_lastNumber))])), Scratch),
            BreakLockAsync,
            UseKeyspaceAsync,
            .. Cluster.Faults.Uses(SimFeatures.Files) ? (Func<Task>[])[ChangeDiskAsync, ChangeDiskAsync] : [],
            .. Cluster.Faults.Uses(SimFeatures.Access) ? (Func<Task>[])[ChangeRightsAsync, ChangeRightsAsync] : [],
        ];
        return RepeatAsync(1_500, () => Cluster.IsHostile ? commands[Next(commands.Length)]() : Task.CompletedTask);
    }

    private ulong AnyBucket() => (ulong)Next(Cluster.FoundingBuckets);

    private async Task BreakLockAsync()
    {
        var name = StoreKey.FromText("broken");
        var take = Transaction.Of(Operation.Lock(new LockToken(name, Revision.None, ++_lastNumber), TimeSpan.FromSeconds(3)));
        await TryAsync(async store => await (await store.OpenKeyspaceAsync(Scratch, default)).WriteAsync(take, default, Administrator, default));
        var through = Cluster.Any();
        await Console.IssueAsync(new BreakLockRequest(name, fence: null, default, through.Process.Time), Scratch, through);
    }

    private async Task UseKeyspaceAsync()
    {
        var name = $"brief{++_lastNumber}";
        await Console.IssueAsync(new PutKeyspaceRequest(new KeyspaceWish(name) { Buckets = 1 }));
        await Console.IssueAsync(new DeleteKeyspaceRequest(name, abandons: Next(2) == 0));
    }

    private async Task ChangeDiskAsync()
    {
        if (await Console.IssueAsync(new ListDisksRequest()) is { IsDone: true, Result.Disks: var disks } && disks.Any())
        {
            var (disk, action) = (disks.ElementAt(Next(disks.Length)).Disk, Next(2) == 0 ? DiskAction.Scrub : DiskAction.Drain);
            await Console.IssueAsync(new ChangeDiskRequest(disk.Id, action));
            await World.Delay(World.Milliseconds(2_000));
            await (action == DiskAction.Drain ? Console.IssueAsync(new ChangeDiskRequest(disk.Id, DiskAction.Resume)) : Task.CompletedTask);
        }
    }

    private async Task ChangeRightsAsync()
    {
        var rights = new AccessRole(Spare) { Rules = [AccessRule.Of("spare/", KeyRights.Read, Scratch)] };
        await Console.IssueAsync(new PutRoleRequest(new AccessRole(Spare), mustBeNew: false));
        await Console.IssueAsync(new GrantRightsRequest(rights));
        await Console.IssueAsync(new PutUserRequest(Spare, [], mustBeNew: false));
        await Console.IssueAsync(new ChangeUserRolesRequest(Spare, [Spare], []));
        if (await Console.IssueAsync(new CreateCredentialRequest(new CredentialSpec(Spare))) is { IsDone: true } issued)
        {
            await Console.IssueAsync(new DeleteCredentialRequest(issued.Result.Credential.Id));
        }

        await Console.IssueAsync(new RevokeRightsRequest(rights));
        await Console.IssueAsync(new DeleteUserRequest(Spare));
        await Console.IssueAsync(new DeleteRoleRequest(Spare));
        await Console.IssueAsync(new SetAccessModeRequest(AccessMode.On));
        await Console.IssueAsync(new AccessStatusRequest(resets: true));
    }
}
