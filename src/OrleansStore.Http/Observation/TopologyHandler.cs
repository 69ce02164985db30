using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Observation;

/// <summary>Shows and changes the datacenters of the store. It wakes no bucket itself, but buckets that have to move are woken.</summary>
internal static class TopologyHandler
{
    private const string OperationPrefix = "/v1/operations/";
    private const int MaxBodyBytes = 4096;

    /// <summary>GET and HEAD of the topology and the progress of the bucket moves.</summary>
    public static async Task ReadAsync(Exchange exchange)
    {
        if (!QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        await Reply.JsonAsync(
            exchange, StatusCodes.Status200OK, await exchange.Facade.Store.GetTopologyAsync(), static (reply, status) => Write(reply.Writer, status));
    }

    /// <summary>GET and HEAD of one change, identified by the epoch that it created.</summary>
    public static async Task ReadOperationAsync(Exchange exchange)
    {
        if (!QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var status = await exchange.Facade.Store.GetTopologyAsync();
        if (!ulong.TryParse(exchange.Target.Path[OperationPrefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            || epoch < 2 || epoch > status.Epoch.Value)
        {
            await Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, "This datacenter knows of no such operation."));
            return;
        }

        // Report the latest topology even if it has changed again, because the buckets move directly to their latest placement.
        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, status, static (reply, status) => Write(reply.Writer, status));
    }

    /// <summary>POST of a change. It is idempotent, so it needs no id.</summary>
    public static async Task ChangeAsync(Exchange exchange)
    {
        if (!TryReadChange(exchange, out var change, out var problem) || (problem = await RefuseUnusedInputAsync(exchange)) is not null)
        {
            await Reply.ProblemAsync(exchange, problem!);
            return;
        }

        var status = await exchange.Facade.Store.ChangeDatacenterAsync(change!, exchange.Http.RequestAborted);
        if (!change!.IsDryRun)
        {
            exchange.Response.Headers.Location = $"{OperationPrefix}{status.Epoch}";
        }

        await Reply.JsonAsync(
            exchange, change.IsDryRun ? StatusCodes.Status200OK : StatusCodes.Status202Accepted, status, static (reply, status) => Write(reply.Writer, status));
    }

    /// <summary>Refuses a body or a condition, which a change would otherwise ignore. An empty JSON object counts as no body.</summary>
    private static async ValueTask<Problem?> RefuseUnusedInputAsync(Exchange exchange)
    {
        if (exchange.Headers.IfMatch.Count > 0 || exchange.Headers.IfNoneMatch.Count > 0)
        {
            return Problem.BadRequest("A change of a datacenter takes neither If-Match nor If-None-Match. Nothing was changed.");
        }

        var body = await BodyReader.ReadAsync(exchange, MaxBodyBytes);
        return body.Problem ?? (Encoding.UTF8.GetString(body.Bytes).Trim() is "" or "{}"
            ? null
            : Problem.BadRequest("A change of a datacenter takes no body. Pass its arguments in the query, as in ?weight=2. Nothing was changed."));
    }

    private static bool TryReadChange(Exchange exchange, out DatacenterChange? change, out Problem? problem)
    {
        change = null;
        if (!QueryParameters.TryRead(exchange.Target.Query, ["dry-run", "address", "weight", "instead-of", "region"], out var parameters, out problem))
        {
            return false;
        }

        var path = exchange.Target.Path[Route.DatacenterPrefix.Length..].ToString().Split('/');
        DatacenterChangeKind? kind = path is [_, var action]
            ? action switch
            {
                "add" => DatacenterChangeKind.Add,
                "drain" => DatacenterChangeKind.Drain,
                "resume" => DatacenterChangeKind.Resume,
                "remove" => DatacenterChangeKind.Remove,
                "set" => DatacenterChangeKind.Set,
                _ => null,
            }
            : null;
        var weight = 0;
        problem = kind is null
            ? new Problem(ProblemTypes.NotFound, "A datacenter can be added, set, drained, resumed and removed: /v1/datacenters/{name}/add, and so on.")
            : parameters[0] is not (null or "true" or "false") ? Problem.BadRequest("dry-run is true or false.")
            : kind != DatacenterChangeKind.Add && (parameters[1] ?? parameters[3]) is not null
                ? Problem.BadRequest("Only a datacenter that is added has an address, and takes the place of another.")
            : kind != DatacenterChangeKind.Add && (parameters[2] ?? parameters[4]) is null == (kind == DatacenterChangeKind.Set)
                ? Problem.BadRequest("weight and region go with add and set, and set needs one of them.")
            : parameters[2] is { } text && !(int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out weight) && weight > 0)
                ? Problem.BadRequest("weight is a number above 0.")
            : null;
        if (problem is not null)
        {
            return false;
        }

        change = new DatacenterChange(kind!.Value, Uri.UnescapeDataString(path[0]))
        {
            Address = parameters[1] is { } address ? Uri.UnescapeDataString(address) : null,
            InsteadOf = parameters[3] is { } old ? Uri.UnescapeDataString(old) : null,
            Weight = weight,
            Region = parameters[4] is { } region ? Uri.UnescapeDataString(region) : null,
            IsDryRun = parameters[0] == "true",
        };
        return true;
    }

    private static void Write(Utf8JsonWriter writer, TopologyStatus status)
    {
        writer.WriteStartObject();
        writer.WriteNumber("epoch"u8, status.Epoch.Value);
        writer.WriteBoolean("done"u8, status.SettledBuckets == status.Buckets);
        writer.WriteNumber("settledBuckets"u8, status.SettledBuckets);
        writer.WriteNumber("buckets"u8, status.Buckets);
        if (status.Remaining is { } remaining)
        {
            writer.WriteNumber("remainingSeconds"u8, (long)Math.Ceiling(remaining.TotalSeconds));
        }

        if (status.Copies is { } copies)
        {
            writer.WriteNumber("copies"u8, copies);
        }

        if (status.Join is { } join)
        {
            writer.WriteString("join"u8, join);
        }

        writer.WriteStartArray("datacenters"u8);
        foreach (var datacenter in status.Datacenters)
        {
            writer.WriteStartObject();
            writer.WriteNumber("id"u8, datacenter.Id.Value);
            writer.WriteString("name"u8, datacenter.Name);
            writer.WriteNumber("weight"u8, datacenter.Weight);
            writer.WriteString("state"u8, datacenter.IsDraining ? "draining"u8 : "active"u8);
            writer.WriteNumber("buckets"u8, datacenter.Buckets);
            if (datacenter.Region is { } region)
            {
                writer.WriteString("region"u8, region);
            }

            if (datacenter.Address is { } address)
            {
                writer.WriteString("address"u8, address);
            }

            if (datacenter.Holds is { } epoch)
            {
                writer.WriteNumber("epoch"u8, epoch.Value);
            }
            else
            {
                writer.WriteNull("epoch"u8);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
