using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Service.Availability;

namespace OrleansStore.Files.Silos;

/// <summary>Periodically compares the processes of the store, so that the status, the metrics and the log of this one show their differences.</summary>
internal sealed partial class SiloSurvey(IDiskControl channels, ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The warnings of the latest comparison. Any thread may read them.</summary>
    public ImmutableArray<ReadinessReason> Differences { get; private set; } = [];

    /// <summary>Returns the reports of the silos that respond, by datacenter and name.</summary>
    public static async ValueTask<SiloReport[]> CollectAsync(IDiskControl channels, CancellationToken cancellationToken)
    {
        var reports = await channels.CollectSiloReportsAsync(cancellationToken);

        // A report can arrive twice while the links pass from one silo to another.
        return
        [
            .. reports.Select(SiloReport.TryDecode).OfType<SiloReport>().DistinctBy(static report => (report.Datacenter, report.Silo))
                .OrderBy(static report => report.Datacenter, StringComparer.Ordinal).ThenBy(static report => report.Silo, StringComparer.Ordinal),
        ];
    }

    /// <summary>Compares the processes once. This opens the channels of blocks.</summary>
    public async Task CompareAsync(CancellationToken cancellationToken)
    {
        var found = SiloDifferences.Find(await CollectAsync(channels, cancellationToken));
        foreach (var difference in found.Except(Differences))
        {
            LogDifference(logger, difference.Text);
        }

        Differences = found;
    }

    [LoggerMessage(9480, LogLevel.Warning, "{Difference}")]
    private static partial void LogDifference(ILogger logger, string difference);
}
