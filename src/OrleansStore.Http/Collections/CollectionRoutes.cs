using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http.Collections;

/// <summary>The operations on collections and their indexes.</summary>
internal static class CollectionRoutes
{
    private const string Collection = $"{CollectionPaths.Root}/{{name}}";
    private const string Index = $"{Collection}/indexes/{{index}}";

    private static readonly ApiParameter Name =
        new("name", "The name of the collection, percent-encoded, with `%2F` for each slash.", ApiLocation.Path) { Problems = [NotFound] };

    private static readonly ApiParameter IndexName = new("index", "The name of the index.", ApiLocation.Path);

    private static readonly ApiParameter Nearby =
        ApiParameter.Flag("nearby", "The nearest replica may answer if it shows nothing to change or to wait for. The answer may then be outdated.");

    public static void Map(RouteGroup api)
    {
        api.Get(CollectionPaths.Root, "listCollections", CollectionHandler.ListAsync, "Lists collections with their indexes.")
            .With(Prefix with { Description = "Only collections whose names start with this." }, Limit, Cursor).Returns<CollectionsAnswer>();
        api.Get(Collection, "getCollection", CollectionHandler.ReadAsync, "Shows a collection, and the states of its indexes.")
            .With(Name, Nearby).Returns<CollectionAnswer>().Fails(PreconditionFailed, IndexNotReady);
        api.Put(Collection, "putCollection", CollectionHandler.ChangeAsync, "Creates a collection, or changes its schema.")
            .WithDescription("Builds continue in the background. Safe to repeat.")
            .With(Name, Nearby).Body(typeof(CollectionBody), isRequired: false).Returns<CollectionAnswer>()
            .Fails(PreconditionFailed, IndexNotReady, QuotaExceeded, OutcomeUnknown);
        api.Post(Collection + CollectionPaths.QuerySuffix, "queryIndex", QueryHandler.HandleAsync, "Finds or counts documents through an index.")
            .WithDescription("By default a query sees all acknowledged writes, but over several buckets it is not a snapshot.")
            .With([Name, .. ReadLevels, PositionHeader]).Body(typeof(QueryBody)).Returns<QueryAnswer>().Fails(IndexNotReady, PreconditionFailed);
        api.Get(Collection + CollectionPaths.DocumentsSuffix, "listDocuments", DocumentListHandler.HandleAsync, "Lists documents in the order of their ids.")
            .With([Name, Limit, Cursor, DocumentVersion, .. ReadLevels, PositionHeader]).Returns<DocumentsAnswer>().Fails(PreconditionFailed);
        api.Post(Collection + CollectionPaths.DocumentsSuffix, "putDocuments", DocumentBatchHandler.HandleAsync, "Puts many documents, with a result for each.")
            .WithDescription("The batch is not atomic. A repetition with the same idempotency key applies no document twice.")
            .With(Name, Idempotency[0], PositionHeader).Body(typeof(PutDocumentsBody)).Returns<PutDocumentsAnswer>();
        api.Get(Index, "getIndex", CollectionHandler.ReadIndexAsync, "Shows an index and its state.")
            .With(Name, IndexName).Returns<IndexAnswer>().Fails(PreconditionFailed, IndexNotReady);
        api.Put(Index, "putIndex", CollectionHandler.DeclareAsync, "Creates an index, and its collection if necessary.")
            .WithDescription("The build continues in the background while `state` is `building`. Safe to repeat.")
            .With(Name, IndexName).Body(typeof(IndexBody)).Returns<IndexAnswer>().Fails(PreconditionFailed, IndexNotReady, QuotaExceeded, OutcomeUnknown);
        api.Delete(Index, "dropIndex", CollectionHandler.DropAsync, "Drops an index. Its name cannot be used again.")
            .With(Name, IndexName).Returns<IndexAnswer>().Fails(OutcomeUnknown);
        api.Post($"{Index}/rebuild", "rebuildIndex", CollectionHandler.RebuildAsync, "Starts to build an index again.")
            .With(Name, IndexName).Returns<IndexAnswer>().Fails(IndexNotReady, QuotaExceeded, OutcomeUnknown);
        api.Get($"{Index}/verify", "verifyIndex", CollectionHandler.VerifyAsync, "Compares a part of an index with the documents.")
            .WithDescription("Repeat the request with `cursor` until `next` is null.")
            .With(Name, IndexName, Cursor).Returns<DifferencesAnswer>().Fails(IndexNotReady);
    }
}
