using OrleansStore.Verification.Nemesis.Processes;

namespace OrleansStore.Integration;

/// <summary>A test that mounts a small file system. It is skipped if this process may not do that.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class MountFactAttribute : FactAttribute
{
    public MountFactAttribute()
    {
        using var folder = new TestFolder();
        var disk = SmallDisk.TryMountAsync(folder.Path).GetAwaiter().GetResult();
        disk?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Skip = disk is null ? "This test needs Linux and the right to mount a tmpfs." : null;
    }
}
