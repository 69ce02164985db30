using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>Makes an old version of a file current again, by removing the delete markers above it or by copying it.</summary>
internal sealed class VersionRecovery(FileScope scope, StoreKey name, FileTerms terms, string request)
{
    // The markers are removed in one transaction. A file below more of them is copied instead.
    private const int MaxMarkers = 32;

    private readonly KeptVersions _kept = new(scope, name);
    private readonly List<StoreKey> _markers = [];

    /// <summary>Recovers a version, or the newest one of a deleted file for null. Returns null if the directory keeps no such old version.</summary>
    public async ValueTask<FileWriteResult?> TryAsync(Revision? version, CancellationToken cancellationToken)
    {
        var wanted = version ?? (await FindNewestFileAsync(cancellationToken))?.Revision;
        using var old = wanted is { } revision ? await _kept.OpenAsync(revision, cancellationToken) : null;
        if (old is not { Info.Version.IsLatest: false })
        {
            return null;
        }

        // A step on a version is never prepared, so it cannot share a transaction with a lock in another bucket.
        var conditions = version is null ? terms with { Check = RequireNoFile } : terms;
        if (_markers.Count is 0 or > MaxMarkers || terms is not { Lease: null, Expiry.Kind: ExpiryKind.Never, Locks.IsEmpty: true })
        {
            return await FilePut.CopyAsync(scope, old, old.Info.Path, description: null, conditions.ForRecovery(), request, cancellationToken);
        }

        var result = await new NameCommit(scope, name, conditions).RunAsync(request, plan => new(RemoveMarkers(plan, old.Info)), cancellationToken);
        return new FileWriteResult(result.File, true, result.Durability);
    }

    private static void RequireNoFile(StoreFileInfo? present)
    {
        if (present is not null)
        {
            throw FileTerms.Unmet();
        }
    }

    private async ValueTask<VersionId?> FindNewestFileAsync(CancellationToken cancellationToken)
    {
        await foreach (var record in _kept.ListAsync(cancellationToken))
        {
            if (VersionKeys.IdOf(record.Key.Bytes.Span) is { IsMarker: false } id)
            {
                return id;
            }

            if (_markers.Count <= MaxMarkers)
            {
                _markers.Add(record.Key);
            }
        }

        return null;
    }

    private NameChange RemoveMarkers(FilePlan plan, StoreFileInfo file)
    {
        plan.Require(Guard.Exists(VersionKeys.Of(name.Bytes, file.Version.Number)), FileVersions.Gone);
        foreach (var marker in _markers.Skip(1))
        {
            plan.Add(Operation.Delete(marker));
        }

        return new NameChange(Operation.Delete(_markers[0]), file with { Stamp = null, Versioning = null });
    }
}
