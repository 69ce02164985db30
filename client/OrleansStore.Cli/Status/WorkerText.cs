using System.Globalization;
using OrleansStore.Cli.Rendering;

namespace OrleansStore.Cli.Status;

/// <summary>Formats the background work of all silos as a table.</summary>
internal static class WorkerText
{
    /// <summary>Returns an empty line and the table, or nothing if it has no rows. It always includes the failing workers.</summary>
    public static IEnumerable<string> Lines(IEnumerable<SiloView> silos, bool withHealthy)
    {
        var rows = (from silo in silos from worker in silo.Workers where withHealthy || worker.ConsecutiveFailures > 0 select (silo, worker)).ToList();
        var table = new TextTable("datacenter", "worker", "state", "last success", "failures", "last error");
        foreach (var (silo, worker) in rows)
        {
            table.Add(
                silo.Name,
                worker.Name,
                worker.ConsecutiveFailures > 0 ? "failing" : worker.Running > 0 ? "running" : "idle",
                Format(worker.LastSuccess),
                worker.Failures.ToString(CultureInfo.InvariantCulture),
                worker.LastError is { } error ? $"{Format(worker.LastFailure)} {error}" : "-");
        }

        return rows.Count > 0 ? table.Lines().Prepend("") : [];
    }

    private static string Format(WallTime? time) =>
        time is { } known ? DateTimeOffset.FromUnixTimeMilliseconds(known.UnixMilliseconds).ToString("u", CultureInfo.InvariantCulture) : "-";
}
