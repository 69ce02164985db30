using System.Globalization;
using System.Text;
using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis.Reports;

/// <summary>Formats faults and errors for reports.</summary>
internal static class FaultText
{
    /// <summary>Describes a fault and the datacenters it affects.</summary>
    public static string Describe(FaultEvent fault) => fault.Kind switch
    {
        FaultKind.AllKilled => "kill -9 of all at once",
        FaultKind.Kill => $"kill -9 of dc{fault.Victim + 1}",
        FaultKind.Stop => $"SIGSTOP of dc{fault.Victim + 1}",
        FaultKind.Partition => $"dc{fault.Victim + 1} cut off",
        FaultKind.OneWay => fault.IsInbound ? $"dc{fault.Victim + 1} receives nothing" : $"dc{fault.Victim + 1} can send nothing",
        FaultKind.Pair => $"dc{fault.Victim + 1} and dc{fault.Peer + 1} cannot reach each other",
        FaultKind.Blackhole => $"black holes around dc{fault.Victim + 1}",
        FaultKind.Stall => $"links of dc{fault.Victim + 1} stall and resume",
        FaultKind.DiskFull => $"disk of dc{fault.Victim + 1} full",
        FaultKind.HungDisk => $"disk of dc{fault.Victim + 1} hangs",
        FaultKind.Flap => $"links of dc{fault.Victim + 1} flap",
        FaultKind.Replace => $"dc{fault.Victim + 1} replaced by an empty one",
        FaultKind.SlowClients => "slow uploads and scans everywhere",
        FaultKind.MemoryFull => "a small, full heap everywhere",
        FaultKind.Relocate => "all datacenters replaced by others",
        FaultKind.Flip => $"bytes flipped in the blocks of dc{fault.Victim + 1}",
        FaultKind.KillSilo => $"kill -9 of a silo of dc{fault.Victim + 1}",
        FaultKind.WipeSilo => $"a silo of dc{fault.Victim + 1} replaced by an empty one",
        FaultKind.AddSilo => $"a silo added to dc{fault.Victim + 1}",
        FaultKind.RemoveSilo => $"a silo removed from dc{fault.Victim + 1}",
        FaultKind.Split => $"kill -9 of dc{fault.Victim + 1} during a split",
        _ => fault.Kind.ToString(),
    };

    /// <summary>Describes a fault, including its times.</summary>
    public static string Describe(FaultWindow fault) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Describe(fault.Event)}: {fault.Injected.TotalSeconds:0.0} s to {fault.Healed.TotalSeconds:0.0} " +
        $"s{(fault.Recovered is { } recovered ? $", recovered at {recovered.TotalSeconds:0.0} s" : "")}" +
        $"{(fault.WorstGap is { } gap ? $", longest gap {gap.TotalSeconds:0.00} s" : "")}");

    /// <summary>The name of a kind, as on the command line.</summary>
    public static string NameOf(FaultKind? kind) => kind is null ? "before any" : Hyphenated(kind.Value.ToString());

    /// <summary>The name of a code, as in the HTTP interface.</summary>
    public static string NameOf(ErrorCode code) => Hyphenated(code.ToString());

    private static string Hyphenated(string name)
    {
        var text = new StringBuilder();
        foreach (var letter in name)
        {
            if (char.IsUpper(letter) && text.Length > 0)
            {
                text.Append('-');
            }

            text.Append(char.ToLowerInvariant(letter));
        }

        return text.ToString();
    }
}
