using System.Globalization;

namespace OrleansStore.Cli.Supervision;

/// <summary>Finds the descendants of this process in Linux's <c>/proc</c>.</summary>
internal static class ProcessTable
{
    /// <summary>Whether <c>/proc</c> is mounted and numbers the processes as this process does, which it may not in a PID namespace.</summary>
    public static bool IsAvailable =>
        OperatingSystem.IsLinux() && new FileInfo("/proc/self").LinkTarget == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the descendants, parents first.</summary>
    /// <param name="excludedName">Processes with this name are left out together with their descendants. Null leaves out none.</param>
    public static List<Entry> FindDescendants(string? excludedName)
    {
        var children = Directory.EnumerateDirectories("/proc").Select(TryRead).OfType<Entry>()
            .Where(entry => entry.Name != excludedName)
            .ToLookup(static entry => entry.Parent);
        List<Entry> found = [.. children[Environment.ProcessId]];
        for (var i = 0; i < found.Count; i++)
        {
            found.AddRange(children[found[i].Id]);
        }

        return found;
    }

    private static Entry? TryRead(string directory)
    {
        if (!int.TryParse(Path.GetFileName(directory), NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return null;
        }

        try
        {
            // The format is "pid (name) state ppid pgrp ...". The name may contain spaces and parentheses.
            var stat = File.ReadAllText(Path.Combine(directory, "stat"));
            var (nameStart, nameEnd) = (stat.IndexOf('(', StringComparison.Ordinal) + 1, stat.LastIndexOf(')'));
            return stat[(nameEnd + 1)..].Split(' ', 5) is [_, _, var parent, var group, _]
                ? new Entry(id, int.Parse(parent, CultureInfo.InvariantCulture), int.Parse(group, CultureInfo.InvariantCulture), stat[nameStart..nameEnd])
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or it is hidden because it belongs to another user.
            return null;
        }
    }

    public sealed record Entry(int Id, int Parent, int Group, string Name);
}
