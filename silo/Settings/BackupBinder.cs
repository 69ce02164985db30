using System.Text.RegularExpressions;
using Amazon.S3;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Cuts;
using OrleansStore.Silo.Backups;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Silo.Settings;

/// <summary>Converts raw values into the options for backups.</summary>
internal static partial class BackupBinder
{
    private const string FileScheme = "file:";

    /// <param name="raw">The raw values. Errors are added to this object.</param>
    public static BackupOptions Bind(RawSettings raw)
    {
        var values = new ValueReader(raw);
        var endpoint = values.Origin(SettingDefinitions.BackupS3Endpoint);
        Dictionary<string, IBackupTarget> targets = [];
        foreach (var entry in values.Text(SettingDefinitions.BackupTarget)?.Split(',', StringSplitOptions.TrimEntries) ?? [])
        {
            var source = raw.Find(SettingDefinitions.BackupTarget)!.Value.Source;
            if (entry.Split('=', 2) is not [var name, var location] || Create(location, endpoint) is not { } target)
            {
                // The entry is not quoted, because a user may have put credentials into the address.
                raw.Errors.Add(
                    $"{source} has an invalid entry. Each must be NAME=file:DIR or NAME=s3://BUCKET/PREFIX. A prefix has ASCII letters, digits and -_./ only.");
            }
            else if (!targets.TryAdd(name, target))
            {
                raw.Errors.Add($"{source} names {name} twice.");
            }
            else if (FolderOf(target) is { } folder && !Directory.Exists(folder) && (File.Exists(folder) || !Directory.Exists(Path.GetDirectoryName(folder))))
            {
                raw.AddMissingFile(
                    $"The backup target {name} is {folder}, which is not a folder and cannot be created in one. Create it, or mount its volume.");
            }
        }

        if (endpoint is not null && !targets.Values.OfType<S3BackupTarget>().Any())
        {
            raw.Errors.Add($"{raw.Find(SettingDefinitions.BackupS3Endpoint)} needs {SettingDefinitions.BackupTarget.Flag} NAME=s3://BUCKET/PREFIX.");
        }

        return new BackupOptions
        {
            Targets = targets,
            Keys = values.Text(SettingDefinitions.BackupKeyFile) is { } path ? ReadKeys(raw, path) : null,
            FixedHold = values.Duration(SettingDefinitions.BackupHold, BackupRunner.MinHold, BackupRunner.MaxHold),
        };
    }

    /// <summary>Returns the folder of a target, or null if it is not one.</summary>
    public static string? FolderOf(IBackupTarget target) => target is FolderBackupTarget ? target.Location[FileScheme.Length..] : null;

    private static IBackupTarget? Create(string location, Uri? endpoint)
    {
        if (location.StartsWith(FileScheme, StringComparison.Ordinal))
        {
            return location[FileScheme.Length..] is { Length: > 0 } path && !path.Contains('\0') ? new FolderBackupTarget(path) : null;
        }

        if (S3Location().Match(location) is not { Success: true } match)
        {
            return null;
        }

        var prefix = match.Groups["prefix"].Value is ['/', .. var rest] ? $"{rest}/" : string.Empty;
        return new S3BackupTarget(match.Groups["bucket"].Value, prefix, () => new AmazonS3Client(S3BackupTarget.Configure(endpoint)));
    }

    private static MasterKeys? ReadKeys(RawSettings raw, string path)
    {
        try
        {
            return BackupKeyFile.Read(path);
        }
        catch (FormatException missing) when (!File.Exists(path))
        {
            raw.AddMissingFile(missing.Message);
            return null;
        }
        catch (FormatException invalid)
        {
            raw.Errors.Add(invalid.Message);
            return null;
        }
    }

    [GeneratedRegex(@"\As3://(?<bucket>[A-Za-z0-9][A-Za-z0-9._-]{1,62})(?<prefix>(/[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}){0,8})/?\z")]
    private static partial Regex S3Location();
}
