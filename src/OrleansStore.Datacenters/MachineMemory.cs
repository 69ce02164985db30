using System.Globalization;

namespace OrleansStore.Datacenters;

/// <summary>Finds out whether the machine or container was short of memory at the last garbage collection, or the heap was near its limit.</summary>
/// <remarks>In a control group, the runtime counts the active page cache as used. The kernel reclaims it when needed, so it is no shortage.</remarks>
internal sealed class MachineMemory
{
    // In a container the heap may take three quarters of the memory, and is full before the container is.
    private const double MaxHeapShare = 0.8;
    private const double MaxGroupShare = 0.9;

    // Version 1 of control groups reports "no limit" as a number above this.
    private const long Unlimited = 1L << 62;

    private static readonly Layout Version1 =
        new("/sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", ["total_active_file", "total_inactive_file"]);

    private static readonly Layout Version2 = new("/sys/fs/cgroup", "memory.max", "memory.current", ["active_file", "inactive_file", "slab_reclaimable"]);

    private long _collection;
    private volatile bool _isShort;

    /// <summary>Returns the highest share of a limit that cannot be reclaimed, over the control group of the process and its ancestors.</summary>
    /// <param name="read">Returns the lines of a file, or none if it cannot be read.</param>
    /// <returns>Null if no group has a limit.</returns>
    public static double? FindGroupShare(Func<string, string[]> read) => read("/proc/self/cgroup").Max(line => line.Split(':', 3) switch
    {
        [_, "", var path] => FindShare(read, Version2, path),
        [_, var controllers, var path] when controllers.Split(',').Contains("memory") => FindShare(read, Version1, path),
        _ => null,
    });

    public bool IsShort()
    {
        var memory = GC.GetGCMemoryInfo();
        if (Interlocked.Exchange(ref _collection, memory.Index) != memory.Index)
        {
            _isShort = memory.TotalCommittedBytes >= MaxHeapShare * memory.TotalAvailableMemoryBytes
                || (memory.MemoryLoadBytes >= memory.HighMemoryLoadThresholdBytes && FindGroupShare(ReadLines) is null or >= MaxGroupShare);
        }

        return _isShort;
    }

    private static double? FindShare(Func<string, string[]> read, Layout layout, string path)
    {
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return Enumerable.Range(0, names.Length + 1).Max(depth =>
        {
            var folder = string.Join('/', names.Take(depth).Prepend(layout.Root));
            if (Parse(read($"{folder}/{layout.Limit}").FirstOrDefault()) is not (> 0 and < Unlimited and var limit))
            {
                return null;
            }

            var cache = read($"{folder}/memory.stat").Sum(line => line.Split(' ') is [var name, var bytes] && layout.Caches.Contains(name) ? Parse(bytes) : 0);
            return (Parse(read($"{folder}/{layout.Usage}").FirstOrDefault()) - cache) / (double)limit;
        });
    }

    private static long? Parse(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string[] ReadLines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            // The figure of the runtime then decides.
            return [];
        }
    }

    private sealed record Layout(string Root, string Limit, string Usage, string[] Caches);
}
