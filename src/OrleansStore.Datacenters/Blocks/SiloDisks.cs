using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Files.Transfer;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>The disks of this silo according to their records and reports, including those that this process lacks. Safe for concurrent use.</summary>
/// <remarks>The processes that share a database count as one silo.</remarks>
/// <param name="node">The source of the reports.</param>
/// <param name="registry">The disk records.</param>
internal sealed class SiloDisks(TransferNode node, DiskRegistry registry)
{
    private StoreSilo Local => node.Context.Environment.Local;

    /// <summary>Lists the disks with their latest reports, if any, except those that are lost and gone.</summary>
    public List<(DiskId Id, DiskReport? Report)> List()
    {
        var directory = node.Context.Directory;
        var local = directory.LocalDisks.ToList();
        var reports = directory.Reports.Where(report => report.Owner == Local.Id).ToDictionary(static report => report.Id);
        foreach (var disk in local)
        {
            // A disk of this process is more recent than its report. But another silo may know of plaintext on a shared one.
            reports[disk.Id] = disk.IsShared && reports[disk.Id] is { Plaintext.Copies: > 0 } shared ? shared : disk.State.Describe(reports[disk.Id]);
        }

        return
        [
            .. registry.Records.Where(record => record.Owner == Local.Id).Select(static record => record.Id).Union(reports.Keys)
                .Select(id => (Id: id, Report: reports.GetValueOrDefault(id)))
                .Where(disk => disk.Report is { IsReachable: true } || !IsLost(disk.Id)),
        ];
    }

    public bool IsLost(DiskId disk) => registry.Records.Any(record => record.Id == disk && record.Status == DiskStatus.Lost);

    /// <summary>Reads the records, and waits for the first reports of their disks.</summary>
    /// <param name="absent">A disk that gets a record if it has none, so that operators can see it and declare it lost.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>False if the store does not answer now, which has its own warnings.</returns>
    public async Task<bool> TryRefreshAsync(DiskId? absent, CancellationToken cancellationToken)
    {
        try
        {
            await registry.ReadAsync(cancellationToken);
            if (absent is { } id && registry.Records.All(record => record.Id != id))
            {
                await registry.RegisterAsync(new KnownDisk(id, Local.Datacenter, node.Context.Environment.Silo) { Owner = Local.Id }, cancellationToken);
            }

            await (List().Exists(static disk => disk.Report is null) ? node.Control.ConnectAsync(cancellationToken) : default);
            return true;
        }
        catch (StoreException)
        {
            return false;
        }
    }
}
