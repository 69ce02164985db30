using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http.Collections;

/// <summary>The operations on one document, which is named by its id.</summary>
internal static class DocumentRoutes
{
    private const string Document = $"{CollectionPaths.Root}/{{name}}/documents/{{id}}";

    private static readonly ApiParameter[] Names =
    [
        new("name", "The name of the collection, percent-encoded, with `%2F` for each slash.", ApiLocation.Path),
        new("id", "The id of the document, percent-encoded, with `%2F` for each slash.", ApiLocation.Path),
    ];

    public static void Map(RouteGroup api)
    {
        ApiParameter[] ofWrites = [.. Names, HeldLocks, .. Preconditions, .. Idempotency, Prefer, BucketHeader, PositionHeader];
        api.Get(Document, "getDocument", DocumentHandler.ReadAsync, "Reads a document.")
            .With([.. Names, DocumentVersion, .. ReadOptions, .. Preconditions, ETag, BucketHeader, PositionHeader, .. RecordHeaders])
            .Returns<IReadOnlyDictionary<string, JsonElement>>(200, "The document, as it was stored.")
            .Returns(304, "The caller already has this revision.").Fails(NotFound);
        api.Put(Document, "putDocument", DocumentHandler.PutAsync, "Creates or replaces a document, and creates its collection if necessary.")
            .With([.. ofWrites, TimeToLive, AttachedLease, ETag]).Body(typeof(IReadOnlyDictionary<string, JsonElement>))
            .Returns<DocumentWriteAnswer>(200, "Replaced.").Returns<DocumentWriteAnswer>(201, "Created.")
            .Fails(QuotaExceeded, DuplicateValue, InvalidDocument);
        api.Map([HttpMethods.Patch], Document, "patchDocument", DocumentHandler.PatchAsync, "Changes members of a document.")
            .WithDescription("The body is a JSON Merge Patch (RFC 7396) that is an object. The document keeps its expiry, lease and flags.")
            .With([.. ofWrites, ETag]).Body(typeof(IReadOnlyDictionary<string, JsonElement>))
            .Returns<DocumentWriteAnswer>().Fails(NotFound, QuotaExceeded, DuplicateValue, InvalidDocument);
        api.Delete(Document, "deleteDocument", DocumentHandler.DeleteAsync, "Deletes a document.").With(ofWrites).Returns(204, "Deleted.").Fails(NotFound);
    }
}
