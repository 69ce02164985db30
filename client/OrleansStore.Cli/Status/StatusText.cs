using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>Formats the status of a store as text.</summary>
internal static class StatusText
{
    /// <summary>Returns the full status as lines.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<EndpointStatus> endpoints, bool withBuckets, bool withWorkers = false)
    {
        var known = endpoints.Select(endpoint => endpoint.Status).OfType<StatusAnswer>().ToList();
        foreach (var store in known.Select(status => status.StoreId).Distinct())
        {
            yield return store is null ? "no store yet: it is created when all datacenters are running" : $"store {store}";
        }

        var silos = SiloView.Collect(endpoints);
        foreach (var line in Reasons(known, silos))
        {
            yield return line;
        }

        // The datacenter with the latest topology comes first, so its settings of a keyspace are the ones shown.
        var keyspaces = known.OrderByDescending(status => status.Epoch)
            .SelectMany(status => (status.Keyspaces ?? []).Select(view => (Datacenter: status.Name(), View: view))).ToList();
        foreach (var same in keyspaces.Where(each => each.View.Trouble() is not null)
            .GroupBy(each => (each.View.Name, Trouble: each.View.Trouble()), each => each.Datacenter))
        {
            yield return $"keyspace {same.Key.Name}, seen from {string.Join(", ", same)}, {same.Key.Trouble}";
        }

        yield return "";
        foreach (var line in Datacenters(endpoints).Lines().Append("").Concat(SiloView.Table(silos).Lines()).Append("").Concat(Links(known).Lines()))
        {
            yield return line;
        }

        foreach (var line in keyspaces.Count > 0 ? Keyspaces(keyspaces).Lines().Prepend("") : [])
        {
            yield return line;
        }

        foreach (var line in BackupStatusText.Lines(endpoints).Concat(TablesText.Lines(silos)).Concat(WorkerText.Lines(silos, withWorkers)))
        {
            yield return line;
        }

        foreach (var line in withBuckets ? Buckets(known).Lines().Prepend("") : [])
        {
            yield return line;
        }
    }

    /// <summary>Returns a one-line summary, for <c>--watch</c> without a terminal.</summary>
    public static string Line(IReadOnlyList<EndpointStatus> endpoints) => string.Join("; ", endpoints.Select(endpoint => endpoint.Status is { } status
        ? $"{status.Name()} leads {status.LedCount()} of {status.Buckets.Count}, "
            + $"links {status.Links.Count(link => link.State == "up")}/{status.Links.Count} up{(status.Ready ? "" : ", not ready")}"
        : $"{endpoint.Origin} {endpoint.Problem}"));

    private static IEnumerable<string> Reasons(List<StatusAnswer> known, List<SiloView> silos)
    {
        var unreported = known.Where(status => !silos.Exists(silo => silo.Datacenter == status.Datacenter && silo.HasReported));
        return silos.SelectMany(silo => silo.Reasons.Select(reason => Describe(silo.Name, reason)))
            .Concat(unreported.SelectMany(status => status.Reasons.Select(reason => Describe(status.Name(), reason))))
            .Distinct();

        // Every datacenter reports the same differences, so they are shown once.
        static string Describe(string datacenter, ReasonEntry reason) => reason.Code is "protection-differs" or "release-differs" or "memory-differs"
            ? $"warning: {reason.Detail}"
            : $"{datacenter} {(reason.Blocking ? "is not ready" : "warns")}: {reason.Detail}";
    }

    private static TextTable Datacenters(IReadOnlyList<EndpointStatus> endpoints)
    {
        var table = new TextTable("datacenter", "endpoint", "#epoch", "#buckets", "#leads", "#primary of", "replicas");
        foreach (var endpoint in endpoints)
        {
            if (endpoint.Status is { } status)
            {
                table.Add(
                    SiloView.NameOf(status.Datacenter, status.Silo),
                    endpoint.Origin,
                    $"{status.Epoch}",
                    $"{status.Buckets.Count}",
                    $"{status.LedCount()}",
                    $"{status.PrimaryCount()}",
                    string.Join(", ", status.States().Select(state => $"{state.Value} {DescribeState(status, state.Key)}")));
            }
            else
            {
                table.Add("?", endpoint.Origin, "", "", "", "", endpoint.Problem!);
            }
        }

        return table;
    }

    // A status is the view of one silo, which holds only its share of the datacenter's replicas.
    private static string DescribeState(StatusAnswer status, string state) =>
        state == "absent" && status.Datacenters.Any(each => each.Name == status.Datacenter && each.SiloNames().Count > 1) ? "on other silos" : state;

    private static TextTable Keyspaces(IEnumerable<(string Datacenter, KeyspaceHealthEntry View)> seen)
    {
        var table = new TextTable("keyspace", "#buckets", "primary", "led by", "policy");
        foreach (var views in seen.GroupBy(each => each.View.Name))
        {
            var (keyspace, leaders) =
                (views.First().View, views.Where(each => each.View.Led > 0).Select(each => $"{each.Datacenter} {each.View.Led}").DefaultIfEmpty("-"));
            table.Add(
                keyspace.Name, $"{keyspace.Buckets}", KeyspaceView.Describe(keyspace.Primary, keyspace.FollowsCallers),
                string.Join(", ", leaders), keyspace.Policy);
        }

        return table;
    }

    private static TextTable Links(IEnumerable<StatusAnswer> known)
    {
        var table = new TextTable("link", "state", "#round trip ms", "#clock ahead ms", "#queued bytes", "reason");
        foreach (var status in known)
        {
            foreach (var link in status.Links)
            {
                table.Add(
                    $"{status.Name()} to {link.Peer}", link.State, $"{link.RoundTripMs:F2}", $"{link.SkewMs:F2}", $"{link.QueuedBytes}", link.Reason ?? "");
            }
        }

        return table;
    }

    // Each datacenter that responded gets a column with the state and the applied index of its replica.
    private static TextTable Buckets(IReadOnlyList<StatusAnswer> known)
    {
        var table = new TextTable(["bucket", "primary", "leader", "#term", "#commit", .. known.Select(status => status.Name())]);
        var views = known.Select(status => status.Buckets.ToDictionary(bucket => bucket.Id)).ToList();
        foreach (var id in views.SelectMany(view => view.Keys).Distinct().Order())
        {
            var own = views.Select(view => view.GetValueOrDefault(id)).ToList();
            var seen = own.OfType<BucketEntry>().ToList();
            table.Add(
            [
                $"{id}",
                seen[0].Primary,
                seen.Where(bucket => bucket.Leader is not null).MaxBy(bucket => bucket.Term)?.Leader ?? "-",
                $"{seen.Max(bucket => bucket.Term)}",
                $"{seen.Max(bucket => bucket.Commit)}",
                .. own.Select(bucket => bucket is null ? "" : $"{bucket.State} {bucket.Applied}"),
            ]);
        }

        return table;
    }
}
