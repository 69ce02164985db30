using OrleansStore.Datacenters;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class MachineMemoryTests
{
    private static readonly Dictionary<string, string[]> Groups = new()
    {
        ["/sys/fs/cgroup/pod/memory.max"] = ["1000"],
        ["/sys/fs/cgroup/pod/memory.current"] = ["990"],
        ["/sys/fs/cgroup/pod/memory.stat"] = ["anon 200", "file 780", "shmem 50", "active_file 700", "inactive_file 30", "slab_reclaimable 10"],
        ["/sys/fs/cgroup/pod/store/memory.max"] = ["max"],
        ["/sys/fs/cgroup/memory/memory.limit_in_bytes"] = ["1000"],
        ["/sys/fs/cgroup/memory/memory.usage_in_bytes"] = ["1000"],
        ["/sys/fs/cgroup/memory/memory.stat"] = ["active_file 400", "total_active_file 400", "total_inactive_file 100"],
    };

    [Theory]
    [InlineData("0::/pod/store", 0.25)]
    [InlineData("4:memory:/docker/abc", 0.5)]
    [InlineData("0::/unlimited", null)]
    [InlineData("3:cpu:/pod", null)]
    public void Share_LeavesOutThePageCache(string membership, double? share) =>
        Assert.Equal(share, MachineMemory.FindGroupShare(path => path == "/proc/self/cgroup" ? [membership] : Groups.GetValueOrDefault(path, [])));
}
