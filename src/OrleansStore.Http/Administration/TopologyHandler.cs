using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Administration;

/// <summary>Shows and changes the datacenters of the store. It wakes no bucket itself, but buckets that have to move are woken.</summary>
internal static class TopologyHandler
{
    private const string OperationPrefix = "/v1/operations/";
    private const int MaxBodyBytes = 4096;

    /// <summary>Shows the topology and the progress of the bucket moves.</summary>
    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, ToAnswer(await exchange.AdministerAsync(new TopologyRequest())));
    }

    /// <summary>Shows one change, identified by the epoch that it created.</summary>
    public static async Task ReadOperationAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var status = await exchange.AdministerAsync(new TopologyRequest());
        var isKnown = ulong.TryParse(exchange.Target.Path[OperationPrefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            && epoch >= 2 && epoch <= status.Epoch.Value;

        // Report the latest topology even if it has changed again, because the buckets move directly to their latest placement.
        await (isKnown
            ? Reply.JsonAsync(exchange, ToAnswer(status))
            : Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, $"This datacenter has no such operation. Its latest epoch is {status.Epoch}.")));
    }

    /// <summary>Changes a datacenter. The request is idempotent, so it needs no id.</summary>
    public static async Task ChangeAsync(Exchange exchange)
    {
        var change = ReadChange(exchange);
        ProblemException.ThrowIfAny(await RefuseUnusedInputAsync(exchange, "datacenter", "weight=2"));
        var status = await exchange.AdministerAsync(new ChangeDatacenterRequest(change));
        if (!change.IsDryRun)
        {
            exchange.Response.Headers.Location = $"{OperationPrefix}{status.Epoch}";
        }

        await Reply.JsonAsync(exchange, ToAnswer(status), change.IsDryRun ? StatusCodes.Status200OK : StatusCodes.Status202Accepted);
    }

    /// <summary>Refuses a body or a condition, which a change would otherwise ignore. An empty JSON object counts as no body.</summary>
    public static async ValueTask<Problem?> RefuseUnusedInputAsync(Exchange exchange, string subject, string example)
    {
        if (exchange.Headers.IfMatch.Count > 0 || exchange.Headers.IfNoneMatch.Count > 0)
        {
            return Problem.BadRequest($"A change of a {subject} takes neither If-Match nor If-None-Match. Nothing was changed.");
        }

        var body = await BodyReader.ReadAsync(exchange, MaxBodyBytes);
        return body.Problem ?? (Encoding.UTF8.GetString(body.Bytes).Trim() is "" or "{}"
            ? null
            : Problem.BadRequest($"A change of a {subject} takes no body. Pass its arguments in the query, as in ?{example}. Nothing was changed."));
    }

    private static DatacenterChange ReadChange(Exchange exchange)
    {
        var query = exchange.ReadQuery("dry-run", "address", "weight", "instead-of", "region");
        var (address, weightText, insteadOf, region) = (Unescape(query[1]), query[2], Unescape(query[3]), Unescape(query[4]));
        var path = exchange.Target.Path[Route.DatacenterPrefix.Length..].ToString().Split('/');
        var kind = path switch
        {
            [_, "add"] => DatacenterChangeKind.Add,
            [_, "drain"] => DatacenterChangeKind.Drain,
            [_, "resume"] => DatacenterChangeKind.Resume,
            [_, "remove"] => DatacenterChangeKind.Remove,
            [_, "set"] => DatacenterChangeKind.Set,
            _ => throw new ProblemException(
                new Problem(ProblemTypes.NotFound, "The path must be /v1/datacenters/{name}/ followed by add, set, drain, resume or remove.")),
        };
        var weight = 0;
        var mistake = query[0] is not (null or "true" or "false") ? "dry-run must be true or false."
            : kind != DatacenterChangeKind.Add && (address ?? insteadOf) is not null ? "address and instead-of can only be used with add."
            : kind != DatacenterChangeKind.Add && (weightText ?? region) is null == (kind == DatacenterChangeKind.Set)
                ? "weight and region can only be used with add and set, and set needs at least one of them."
            : weightText is not null && !(int.TryParse(weightText, NumberStyles.None, CultureInfo.InvariantCulture, out weight) && weight > 0)
                ? "weight must be a whole number above 0."
            : null;
        return mistake is null
            ? new(kind, Unescape(path[0])!) { Address = address, InsteadOf = insteadOf, Weight = weight, Region = region, IsDryRun = query[0] == "true" }
            : throw ProblemException.BadRequest(mistake);
    }

    private static string? Unescape(string? text) => text is null ? null : Uri.UnescapeDataString(text);

    private static TopologyAnswer ToAnswer(TopologyStatus status) => new(
        status.Epoch.Value, status.SettledBuckets == status.Buckets, status.SettledBuckets, status.Buckets, [.. status.Datacenters.Select(ToEntry)],
        status.Remaining is { } remaining ? (long)Math.Ceiling(remaining.TotalSeconds) : null, status.Copies, status.Join);

    private static TopologyEntry ToEntry(TopologyDatacenter each) =>
        new(each.Id.Value, each.Name, each.Weight, each.IsDraining ? "draining" : "active", each.Buckets, each.Holds?.Value, each.Region, each.Address);
}
