using System.Text;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>Checks that a watch received every acknowledged change once, in order, and with the value that was written.</summary>
internal static class WatchCheck
{
    /// <summary>Checks one watch that began before the first write and has caught up with the last.</summary>
    /// <param name="name">The name of the watch, for messages.</param>
    /// <param name="reported">The changes it received, in order.</param>
    /// <param name="logs">The operation logs of the clients.</param>
    /// <param name="families">The keys.</param>
    /// <returns>One sentence for each violation.</returns>
    public static IEnumerable<string> Check(string name, IReadOnlyList<WatchedChange> reported, IEnumerable<OperationLog> logs, KeyFamilies families)
    {
        var values = new Dictionary<(int Key, ulong Revision), int>(reported.Count);
        var last = new Dictionary<BucketId, ulong>();
        foreach (var change in reported)
        {
            var before = last.GetValueOrDefault(change.Bucket);
            if (change.Revision < before || !values.TryAdd((change.Key, change.Revision), change.Value))
            {
                yield return $"{name} received {Show(change.Key, families)} at revision {change.Revision} after revision {before} of the same bucket.";
            }

            if (change.Value == WorkValue.Foreign)
            {
                yield return $"{name} received a value for {Show(change.Key, families)} at revision {change.Revision} that no client wrote.";
            }

            last[change.Bucket] = Math.Max(before, change.Revision);
        }

        foreach (var (key, revision, value) in logs.SelectMany(ChangesOf))
        {
            if (!values.TryGetValue((key, revision), out var heard))
            {
                yield return $"{name} did not receive {Show(key, families)} at revision {revision}, which was acknowledged.";
            }
            else if (heard != value)
            {
                yield return $"{name} received a change of {Show(key, families)} at revision {revision} that differs from the acknowledged one.";
            }
        }
    }

    /// <summary>Finds changes that another watch received but this one did not. Even a write with an unknown outcome must reach all watches or none.</summary>
    /// <param name="name">The name of the watch, for messages.</param>
    /// <param name="reported">The changes it received.</param>
    /// <param name="others">The changes the other watch received.</param>
    /// <param name="ends">For each family, the revision that both watches have reached.</param>
    /// <param name="families">The keys.</param>
    /// <returns>One sentence for each change that the watch missed.</returns>
    public static IEnumerable<string> Compare(
        string name, IEnumerable<WatchedChange> reported, IEnumerable<WatchedChange> others, IReadOnlyDictionary<int, ulong> ends, KeyFamilies families)
    {
        var known = reported.ToHashSet();
        return others.Where(change => !known.Contains(change) && change.Revision <= ends.GetValueOrDefault(change.Key / KeyFamilies.Size))
            .Select(change => $"{name} did not receive {Show(change.Key, families)} at revision {change.Revision}, which another watch received.");
    }

    /// <summary>Returns the changes made by acknowledged writes.</summary>
    private static IEnumerable<(int Key, ulong Revision, int Value)> ChangesOf(OperationLog log)
    {
        for (var i = 0; i < log.Count; i++)
        {
            var record = log[i];
            if (record.Status != WorkStatus.Applied)
            {
                continue;
            }

            yield return (record.Key, record.Revision, record.Kind is WorkKind.Delete or WorkKind.Move ? 0 : record.Value);
            if (record.Kind is WorkKind.PutPair or WorkKind.Move)
            {
                yield return (record.OtherKey, record.Revision, record.OtherValue);
            }
        }
    }

    private static string Show(int key, KeyFamilies families) => Encoding.UTF8.GetString(families.KeyOf(key).Bytes.Span);
}
