using System.Collections.Immutable;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Silos;

/// <summary>Compares the reports of the processes of a store. It does no IO.</summary>
internal static class SiloDifferences
{
    // Machines of one type report slightly different amounts of memory.
    private const double MinMemoryShare = 0.9;
    private const string Encryption = "Encryption at rest";

    public static bool IsDifference(ReadinessReason reason) =>
        reason.Code is ReadinessCodes.ProtectionDiffers or ReadinessCodes.ReleaseDiffers or ReadinessCodes.MemoryDiffers;

    /// <summary>Whether a warning says that only some processes encrypt at rest.</summary>
    public static bool IsAboutEncryption(ReadinessReason reason) => IsDifference(reason) && reason.Text.StartsWith(Encryption, StringComparison.Ordinal);

    /// <summary>Returns a warning for each property on which the processes disagree.</summary>
    public static ImmutableArray<ReadinessReason> Find(IReadOnlyList<SiloReport> reports)
    {
        var warnings = ImmutableArray.CreateBuilder<ReadinessReason>();
        CompareSwitch(
            Encryption, static own => own.Encryption != EncryptionState.Off,
            "A datacenter without it stores plaintext. Restart it with --encryption-key-file or --encryption-key-command.");
        CompareSwitch("Encryption of backups", static own => own.EncryptsBackups, "Start every process with the same --backup-key-file.");
        CompareSwitch("TLS for clients", static own => own.Tls, "Start every process with --http-certificate and --http-key.");
        CompareSwitch("The setting --http-require-client-certificate", static own => own.RequiresClientCertificate, "Start every process with it.");
        Compare(
            ReadinessCodes.ProtectionDiffers, "The access mode", static own => own is null ? null : AccessModeNames.Of(own.Access),
            "Set it for the whole store with `ostore access mode`.");
        Compare(ReadinessCodes.ReleaseDiffers, "The release", static own => own?.Release, "Upgrade the remaining processes one at a time.");
        var limits = reports.Select(static report => report.Protection?.MemoryLimitBytes).ToList();
        if (limits.Min() < MinMemoryShare * limits.Max())
        {
            Compare(
                ReadinessCodes.MemoryDiffers, "The memory limit", static own => own?.MemoryLimitBytes is { } limit ? ByteText.Of(limit) : null,
                "If they hold the same records, the smallest one runs out first.");
        }

        return warnings.ToImmutable();

        void CompareSwitch(string subject, Func<SiloProtection, bool?> read, string remedy) =>
            Compare(ReadinessCodes.ProtectionDiffers, subject, own => own is not null && read(own) is { } isOn ? (isOn ? "on" : "off") : null, remedy);

        void Compare(string code, string subject, Func<SiloProtection?, string?> read, string remedy)
        {
            var groups = reports.GroupBy(report => read(report.Protection), NameOf).Where(static group => group.Key is not null).ToList();
            if (groups.Count > 1)
            {
                var values = groups.Select(static group => $"{group.Key} in {string.Join(", ", group)}");
                warnings.Add(new(code, $"{subject} is {string.Join(" and ", values)}. {remedy}", IsBlocking: false));
            }
        }
    }

    private static string NameOf(SiloReport report) => report.Silo == report.Datacenter ? report.Datacenter : $"{report.Datacenter} ({report.Silo})";
}
