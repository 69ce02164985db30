using OrleansStore.Datacenters.Blocks;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Silo.Settings;

/// <summary>Converts raw values into the options for the blocks of files.</summary>
internal static class BlocksBinder
{
    /// <param name="raw">The raw values. Errors are added to this object.</param>
    public static BlockOptions Bind(RawSettings raw)
    {
        const string Placeholder = PostgresConnectionText.DatacenterPlaceholder;
        var (values, defaults) = (new ValueReader(raw), new BlockOptions());
        var folders = values.Text(SettingDefinitions.Blocks)?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (raw.Find(SettingDefinitions.Datacenter) is null && !folders.All(static folder => folder.Contains(Placeholder, StringComparison.Ordinal)))
        {
            raw.Errors.Add(
                $"Each of the three datacenters in this process needs its own disks: each folder of {raw.Find(SettingDefinitions.Blocks)} must contain " +
                $"{Placeholder}, which is replaced by dc1, dc2 and dc3.");
        }

        var second = TimeSpan.FromSeconds(1);
        return new BlockOptions
        {
            Directories = folders,
            DatabaseBytes = values.Size(SettingDefinitions.DatabaseBlocks) ?? defaults.DatabaseBytes,
            AbsenceTime = values.Duration(SettingDefinitions.DiskAbsence, 10 * second, TimeSpan.FromDays(30)) ?? defaults.AbsenceTime,
            SweepInterval = values.Duration(SettingDefinitions.SweepInterval, second, TimeSpan.FromDays(30)) ?? defaults.SweepInterval,
            ScrubInterval = values.Duration(SettingDefinitions.BlockScrubInterval, second, TimeSpan.FromDays(365)) ?? defaults.ScrubInterval,
            CopyDeadline = values.Duration(SettingDefinitions.CopyDeadline, 10 * second, TimeSpan.FromHours(1)) ?? defaults.CopyDeadline,
        };
    }
}
