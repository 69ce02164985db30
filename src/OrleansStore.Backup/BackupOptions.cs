using OrleansStore.Archive.Targets;
using OrleansStore.Backup.Cuts;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Backup;

/// <summary>The places that a datacenter writes backups to and restores them from. All silos of a datacenter need the same ones.</summary>
public sealed class BackupOptions
{
    private const int MaxTargets = 16;
    private const int MaxNameLength = 63;

    /// <summary>At most 16 targets by name. A name has 1 to 63 ASCII letters, digits, <c>-</c> and <c>_</c>, first a letter or digit.</summary>
    public IReadOnlyDictionary<string, IBackupTarget> Targets { get; init; } = new Dictionary<string, IBackupTarget>();

    /// <summary>The keys of backups. The first one encrypts new backups, and all of them decrypt. Null writes backups that are not encrypted.</summary>
    public MasterKeys? Keys { get; init; }

    /// <summary>The longest time for which one attempt to take a backup delays writes, from 100 ms to 5 s.</summary>
    /// <remarks>Unless it is set, it is 500 ms or five round trips between the datacenters, whichever is longer, and grows after a failed attempt.</remarks>
    public TimeSpan Hold { get => FixedHold ?? BackupRunner.DefaultHold; init => FixedHold = value; }

    /// <summary>The hold, if one was set.</summary>
    internal TimeSpan? FixedHold { get; init; }

    /// <summary>Returns all errors. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        errors.Require(Targets.Count <= MaxTargets, $"There are {Targets.Count} backup targets, but at most {MaxTargets} are allowed.");
        errors.Require(
            Hold >= BackupRunner.MinHold && Hold <= BackupRunner.MaxHold,
            $"The backup hold {Hold} must be from {BackupRunner.MinHold} to {BackupRunner.MaxHold}.");
        foreach (var name in Targets.Keys)
        {
            errors.Require(
                Placement.Keyspace.IsName(name),
                $"The name of the backup target \"{name}\" must have 1 to {MaxNameLength} ASCII letters, digits, - and _, first a letter or digit.");
        }

        return errors;
    }
}
