using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Objects;

/// <summary>Deletes one object or many. Deleting an object that does not exist succeeds.</summary>
internal static class DeleteHandler
{
    private const int MaxObjects = 1000;
    private const int ParallelDeletes = 64;

    public static async Task DeleteAsync(S3Exchange exchange)
    {
        if (!await TryDeleteAsync(exchange, exchange.Name, Conditions.Of(exchange.Headers)))
        {
            await exchange.RequireBucketAsync(exchange.Name);
        }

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
            Optional("Code", each.Failure?.Error.Code),
            Optional("Message", each.Failure?.Message)))));
    }

    private static async Task<Outcome> DeleteListedAsync(S3Exchange exchange, XElement listed)
    {
        var outcome = new Outcome(exchange.Name with { Key = listed.Text("Key")! }, listed.Text("VersionId"));
        try
        {
            ObjectLookup.RequireNullVersion(outcome.Version);
            return (listed.Text("Size") ?? listed.Text("LastModifiedTime")) is null
                ? outcome with { Existed = await TryDeleteAsync(exchange, outcome.Name, new Conditions(listed.Text("ETag"), NoneMatch: null)) }
                : throw S3Error.NotImplemented.With("This server does not implement conditions on the size or the time. Use the ETag.");
        }
        catch (Exception failure) when (failure is S3Exception or StoreException)
        {
            return outcome with { Failure = failure as S3Exception ?? S3Exception.Of((StoreException)failure) };
        }
    }

    private static async ValueTask<bool> TryDeleteAsync(S3Exchange exchange, ObjectName name, Conditions conditions)
    {
        try
        {
            await exchange.ExecuteAsync(new DeleteFileRequest(name.Path, conditions.ToTerms()));
            return true;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }

    private sealed record Outcome(ObjectName Name, string? Version, bool Existed = false, S3Exception? Failure = null);
}
