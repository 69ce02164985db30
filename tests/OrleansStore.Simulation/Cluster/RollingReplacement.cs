namespace OrleansStore.Simulation.Cluster;

/// <summary>Gives all machines empty disks, one after the other, each as soon as it says that it may stop.</summary>
internal sealed class RollingReplacement(SimCluster cluster)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private Task _running = Task.CompletedTask;

    /// <summary>Begins with a machine, unless a replacement is under way.</summary>
    public bool TryBegin(SimDatacenter first)
    {
        if (!_running.IsCompleted)
        {
            return false;
        }

        var order = new Queue<SimDatacenter>(cluster.Datacenters.OrderBy(each => each.Number < first.Number));
        cluster.Checks.Supervise(_running = cluster.World.Outside.Start(() => RunAsync(order)));
        return true;
    }

    private async Task RunAsync(Queue<SimDatacenter> left)
    {
        while (cluster.IsHostile && left.TryPeek(out var next))
        {
            if (next.IsDestroyed || await TryReplaceAsync(next))
            {
                left.Dequeue();
            }

            await cluster.World.Delay(Interval);
        }

        cluster.Reached("all replaced in turn", left.Count == 0);
    }

    private async Task<bool> TryReplaceAsync(SimDatacenter next)
    {
        // As an operator does, it waits until the machines that have lost their data say that they are ready.
        if (next is not { IsUp: true, IsPaused: false } || !cluster.Losses.Unrepaired.All(static each => each.IsReady || each.IsDestroyed)
            || !cluster.Losses.TryBeginApproval())
        {
            return false;
        }

        try
        {
            var approve = cluster.Checks.Copies.BeginApproval(next);
            if (!(await next.CallAsync(static store => store.AdviseStopAsync())).IsSafe || !cluster.IsHostile || !next.IsUp)
            {
                return false;
            }

            approve("the stop");
            cluster.Nemesis.Note($"dc{next.Number} is replaced");
            cluster.Nemesis.Wipe(next, cluster.World.Milliseconds(500));
            cluster.Reached("replaced in turn");
            return true;
        }
        catch (StoreException failure) when (failure.IsTransient)
        {
            // The process has died.
            return false;
        }
        finally
        {
            cluster.Losses.EndApproval();
        }
    }
}
