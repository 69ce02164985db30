using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>Plans the move of a name. The content passes to the new name, and no byte is copied.</summary>
internal static class FileMove
{
    public static StoreException SourceChanged() => new(ErrorCode.PreconditionFailed, "The source does not have the given revision. Nothing changed.");

    public static StoreException SourceMissing() => new(ErrorCode.NotFound, "There is no file at the path of the source.");

    /// <param name="plan">Receives the steps for the source.</param>
    /// <param name="scope">The request.</param>
    /// <param name="source">The present name.</param>
    /// <param name="sourceRevision">The revision that it must have; null for any.</param>
    /// <param name="target">The new path.</param>
    /// <param name="terms">The expiry or lease of the new name.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public static async ValueTask<NameChange> PlanAsync(
        FilePlan plan, FileScope scope, StoreKey source, Revision? sourceRevision, string target, FileTerms terms, CancellationToken cancellationToken)
    {
        if (source == FileLimits.KeyOf(target))
        {
            throw new StoreException(ErrorCode.BadRequest, "A file cannot be moved onto itself.");
        }

        var name = await scope.Records.GetAsync(source, cancellationToken) ?? throw SourceMissing();
        if (sourceRevision is { } revision && revision != name.ModifyRevision)
        {
            throw SourceChanged();
        }

        scope.RequireUnversioned(name, "moved");
        plan.DependOn(source, name);
        plan.Add(Operation.Delete(source).HandingOver());
        var moved = Arrival.Note(BucketMarker.WithoutSettings(FileRecordLayout.Decode(name)) with { Path = target }, scope.Now);
        return NameChange.Continue(name, await PublicAcl.DropIfBlockedAsync(scope, moved, cancellationToken), FileRecordLayout.TailOf(name.Value).Span, terms);
    }
}
