using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Work;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Objects;

/// <summary>Deletes one object or many. Deleting an object that does not exist succeeds, unless the request names an ETag.</summary>
internal static class DeleteHandler
{
    private const int MaxObjects = 1000;

    public static async Task DeleteAsync(S3Exchange exchange)
    {
        var outcome = await DeleteAsync(exchange, new(exchange.Name, exchange.Target[VersionHeaders.Parameter]), DeleteConditions.Of(exchange.Headers));
        if (!outcome.Existed)
        {
            await exchange.RequireBucketAsync(exchange.Name, acceptsRecentMarker: true);
        }

        VersionHeaders.Write(exchange.Response, exchange.Version ?? outcome.Marker, isMarker: outcome.Marker is not null);
        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public static async Task DeleteManyAsync(S3Exchange exchange)
    {
        var document = await exchange.ReadXmlAsync("Delete", BodyClaims.Read(exchange.Headers));
        var objects = document?.Children("Object").ToList();
        if (objects is not { Count: > 0 and <= MaxObjects } || objects.Exists(static each => each.Text("Key") is null))
        {
            throw S3Error.MalformedXml.With($"The request must list 1 to {MaxObjects} objects, each with a Key.");
        }

        var outcomes = new Outcome[objects.Count];
        if (objects.Count > FanOut.OwnWorkers && exchange.Route is { } route)
        {
            var groups = GroupByBucket(exchange, objects, route);
            await exchange.FanOut.ForEachAsync(groups.Length, group => DeleteGroupAsync(exchange, groups[group], outcomes));
        }

        await exchange.FanOut.ForEachAsync(objects.Count, async index => outcomes[index] ??= await DeleteListedAsync(exchange, objects[index]));
        if (!outcomes.Any(static each => each.Existed) && Array.Find(outcomes, static each => each.Failure is null) is { } missing)
        {
            await exchange.RequireBucketAsync(missing.Name, acceptsRecentMarker: true);
        }

        var isQuiet = bool.TryParse(document!.Text("Quiet"), out var quiet) && quiet;
        await exchange.AnswerAsync(Element("DeleteResult", outcomes.Where(each => !isQuiet || each.Failure is not null).Select(static each => Element(
            each.Failure is null ? "Deleted" : "Error",
            Element("Key", each.Name.Key),
            Optional("VersionId", each.Version),
            Optional("DeleteMarker", each.Marker is null ? null : "true"),
            Optional("DeleteMarkerVersionId", each.Marker?.ToString()),
            Optional("Code", each.Failure?.Error.Code),
            Optional("Message", each.Failure?.Message)))));
    }

    /// <summary>Groups the objects that are listed once, and by nothing but their key.</summary>
    private static (int Index, ObjectName Name)[][] GroupByBucket(S3Exchange exchange, List<XElement> objects, RouteHint route) =>
    [
        .. from listed in objects.Index()
           group listed by listed.Item.Text("Key")! into same
           where same.Count() == 1 && same.Single().Item.Elements().Count() == 1
           let path = Encoding.UTF8.GetBytes(exchange.Name.Directory + same.Key)
           where path.Length <= StoreLimits.MaxKeyBytes
           group (same.Single().Index, exchange.Name with { Key = same.Key }) by route.BucketOf(new StoreKey(NamespaceId.Files, path)) into bucket
           from chunk in bucket.Chunk(StoreLimits.MaxOperations)
           select chunk,
    ];

    private static async Task DeleteGroupAsync(S3Exchange exchange, (int Index, ObjectName Name)[] group, Outcome[] outcomes)
    {
        try
        {
            var ended = await exchange.ExecuteAsync(new DeleteNamesRequest([.. group.Select(static each => each.Name.Path)]));
            foreach (var ((index, name), file) in group.Zip(ended))
            {
                outcomes[index] = new Outcome(name, Version: null).After(file);
            }
        }
        catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
        {
            Array.ForEach(group, each => outcomes[each.Index] = new Outcome(each.Name, Version: null, Failure: S3Exception.Of(unknown)));
        }
        catch (Exception refusal) when (refusal is S3Exception or StoreException)
        {
            // Nothing was deleted, perhaps because of one key. The objects stay without outcomes, so each is deleted and reported on its own.
        }
    }

    private static async Task<Outcome> DeleteListedAsync(S3Exchange exchange, XElement listed)
    {
        var outcome = new Outcome(exchange.Name with { Key = listed.Text("Key")! }, listed.Text("VersionId"));
        try
        {
            return await DeleteAsync(exchange, outcome, DeleteConditions.Of(listed));
        }
        catch (Exception failure) when (failure is S3Exception or StoreException)
        {
            return outcome with { Failure = failure as S3Exception ?? S3Exception.Of((StoreException)failure) };
        }
    }

    private static async ValueTask<Outcome> DeleteAsync(S3Exchange exchange, Outcome wanted, DeleteConditions conditions)
    {
        var (path, version) = (wanted.Name.Path, VersionHeaders.Parse(wanted.Version));
        try
        {
            if (version is { } id)
            {
                var deleted = await ObjectLockHandler.BypassIfAskedAsync(
                    exchange, overrides => exchange.ExecuteAsync(new DeleteVersionRequest(path, id, conditions.Require) { Overrides = overrides }));
                return wanted with { Existed = true, Marker = deleted.File.Version.Number.IsMarker ? id : null };
            }

            var terms = conditions.IsEmpty ? FileTerms.None : new() { Check = file => conditions.Require(file ?? throw NameCommit.NotFound()) };
            return wanted.After((await exchange.ExecuteAsync(new DeleteFileRequest(path, terms) { AlwaysMarks = true })).File);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            conditions.Usual.Require(file: null);
            return wanted;
        }
    }

    private sealed record Outcome(ObjectName Name, string? Version, bool Existed = false, VersionId? Marker = null, S3Exception? Failure = null)
    {
        public Outcome After(StoreFileInfo? ended) => this with
        {
            Existed = ended is not null,
            Marker = ended?.Stamp is { } marker ? (marker with { Number = VersionId.OfMarker(ended.Revision) }).Id : null,
        };
    }
}
