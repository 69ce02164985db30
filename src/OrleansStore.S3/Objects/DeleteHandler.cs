using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Objects;

/// <summary>Deletes one object or many. Deleting an object that does not exist succeeds, unless the request names an ETag.</summary>
internal static class DeleteHandler
{
    private const int MaxObjects = 1000;
    private const int ParallelDeletes = 64;

    public static async Task DeleteAsync(S3Exchange exchange)
    {
        var outcome = await DeleteAsync(exchange, new(exchange.Name, exchange.Target[VersionHeaders.Parameter]), DeleteConditions.Of(exchange.Headers));
        if (!outcome.Existed)
        {
            await exchange.RequireBucketAsync(exchange.Name);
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

        List<Outcome> outcomes = [];
        foreach (var batch in objects.Chunk(ParallelDeletes))
        {
            outcomes.AddRange(await Task.WhenAll(batch.Select(each => DeleteListedAsync(exchange, each))));
        }

        if (!outcomes.Exists(static each => each.Existed) && outcomes.Find(static each => each.Failure is null) is { } missing)
        {
            await exchange.RequireBucketAsync(missing.Name);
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
            var ended = (await exchange.ExecuteAsync(new DeleteFileRequest(path, terms) { AlwaysMarks = true })).File;
            return wanted with { Existed = true, Marker = ended.Stamp is { } marker ? (marker with { Number = VersionId.OfMarker(ended.Revision) }).Id : null };
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            conditions.Usual.Require(file: null);
            return wanted;
        }
    }

    private sealed record Outcome(ObjectName Name, string? Version, bool Existed = false, VersionId? Marker = null, S3Exception? Failure = null);
}
