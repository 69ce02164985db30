using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Discovery.Model;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Services;

/// <summary>Lists services and their instances. The requests take no admission slot, because they may wait for minutes. The registry bounds them.</summary>
/// <param name="stopping">Ends the waiting requests when the process stops.</param>
internal sealed class ServiceQueryHandler(CancellationToken stopping)
{
    private static readonly TimeSpan DefaultWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    public async Task ListAsync(Exchange exchange)
    {
        var query = ReadQuery(exchange.ReadQuery("index", "wait", "consistency"));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(exchange.Http.RequestAborted, stopping);
        var (services, index) = await ServiceTarget.RegistryOf(exchange).ListServicesAsync(wakeOnHealth: true, query, exchange.Context, end.Token);
        await Reply.LongJsonAsync(exchange, new ServicesAnswer(index, [.. services.Select(CountsOf)]));
    }

    public async Task GetAsync(Exchange exchange)
    {
        var parameters = exchange.ReadQuery("index", "wait", "consistency", "healthy", "tag");
        var (name, query, isHealthy) = (ServiceTarget.Read(exchange).Service, ReadQuery(parameters), parameters.Flag(3, "healthy") ?? false);
        var tag = parameters.NonEmpty(4) is { } text ? KeyText.Decode(text, "tag") : null;
        var registry = ServiceTarget.RegistryOf(exchange);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(exchange.Http.RequestAborted, stopping);
        var (entries, index) = await registry.GetServiceAsync(name, query, exchange.Context, end.Token);
        var nearest = registry.Datacenters;

        // As an unsigned number, the position of a datacenter that has left the store is the last.
        var instances = entries
            .Where(entry => (!isHealthy || entry.Status != CheckStatus.Critical) && (tag is null || entry.Instance.Tags.Contains(tag)))
            .OrderBy(entry => unchecked((uint)nearest.IndexOf(entry.Instance.Datacenter)));
        await Reply.LongJsonAsync(exchange, new ServiceAnswer(name, index, [.. instances.Select(EntryOf)]));
    }

    private static RegistryQuery ReadQuery(QueryParameters parameters)
    {
        var (index, wait) = (0UL, DefaultWait);
        if (parameters.NonEmpty(0) is { } number && !ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out index))
        {
            throw ProblemException.BadRequest("index must be the index of an earlier answer.");
        }

        if (parameters.NonEmpty(1) is { } duration && !DurationText.TryRead(duration, MaxWait, out wait))
        {
            throw ProblemException.BadRequest("wait must be a duration from 1ms to 10m, such as 30s.");
        }

        return parameters.NonEmpty(2) is var consistency and (null or "linearizable" or "eventual")
            ? new RegistryQuery { AfterIndex = index, Wait = wait, AllowStale = consistency == "eventual" }
            : throw ProblemException.BadRequest("consistency must be linearizable or eventual.");
    }

    private static ServiceCountsEntry CountsOf(ServiceSummary service) => new(
        service.Name,
        service.Entries.Count(static entry => entry.Status == CheckStatus.Passing),
        service.Entries.Count(static entry => entry.Status == CheckStatus.Warning),
        service.Entries.Count(static entry => entry.Status == CheckStatus.Critical),
        [.. service.Entries.Select(static entry => entry.Instance.Datacenter).Distinct().Order(StringComparer.Ordinal)],
        [.. service.Entries.SelectMany(static entry => entry.Instance.Tags).Distinct().Order(StringComparer.Ordinal)]);

    private static InstanceEntry EntryOf(ServiceEntry entry)
    {
        var (instance, status) = (entry.Instance, entry.Status);
        var weight = status switch
        {
            CheckStatus.Passing => instance.PassingWeight,
            CheckStatus.Warning => instance.WarningWeight,
            _ => 0,
        };
        var isOwnNode = entry.Node.Name.Equals(new ServiceTarget(instance.Service, instance.Id).OwnNode, StringComparison.OrdinalIgnoreCase);
        return new(
            instance.Id, entry.Address, instance.Port, instance.Datacenter, NameOf(status), weight, instance.Tags, instance.Metadata,
            [.. entry.Checks.Select(EntryOf)], isOwnNode ? null : entry.Node.Name);
    }

    private static CheckEntry EntryOf(HealthCheck check) =>
        new(check.Id, NameOf(check.Kind), NameOf(check.Status), check.Kind == CheckKind.Maintenance ? check.Notes : check.Output);

    private static string NameOf(Enum value) => value.ToString().ToLowerInvariant();
}
