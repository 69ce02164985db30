using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Uploads;

/// <summary>The parts of which a commit makes a file.</summary>
/// <remarks>The commit need not compare the part records. A part that is sent again has a new id, and no block goes before the upload has ended.</remarks>
/// <param name="Upload">The upload.</param>
internal sealed record UploadCommit(UploadName Upload)
{
    /// <summary>The numbers of the parts in rising order, each with the checksum that it must have, if any; null for all parts.</summary>
    public ImmutableArray<(int Number, uint? Crc32C)>? Parts { get; init; }

    /// <summary>The checksum that the whole file must have; null for any.</summary>
    public uint? Crc32C { get; init; }

    /// <summary>Receives the upload and the chosen parts. It may throw, and it returns the attributes of the file.</summary>
    public Func<FileUploadInfo, ImmutableArray<FilePartInfo>, ProtocolAttributes>? Complete { get; init; }

    /// <summary>Returns the keys of the steps that <see cref="PlanAsync"/> adds, in their order.</summary>
    public static StoreKey[] KeysOf(ContentId content) =>
        [ContentKeys.Of(ContentKind.Upload, content), ContentKeys.Of(ContentKind.Layout, content), ContentKeys.Of(ContentKind.Leftover, content)];

    /// <summary>Adds the steps that end the upload, and returns the one that writes the name.</summary>
    public async ValueTask<NameChange> PlanAsync(FilePlan plan, FileScope scope, StoreFileInfo upload, FileTerms terms, CancellationToken cancellationToken)
    {
        var key = ContentKeys.Of(ContentKind.Upload, upload.Content);
        var present = UploadRecords.ReadPartsAsync(scope.Records, upload.Content, cancellationToken).AsTask();
        await Task.WhenAll(present, RequireOpenAsync());
        try
        {
            return Plan(plan, scope, upload, terms, await present);
        }
        catch
        {
            // The keeper removes the parts of an upload that has just ended, which must not be reported as missing parts.
            await RequireOpenAsync();
            throw;
        }

        async Task RequireOpenAsync() => _ = await scope.Records.GetAsync(key, cancellationToken) ?? throw FilePlan.UploadGone();
    }

    private NameChange Plan(FilePlan plan, FileScope scope, StoreFileInfo upload, FileTerms terms, ImmutableArray<FilePartInfo> present)
    {
        var parts = Choose(present);
        var file = scope.Stamp(upload) with
        {
            Size = parts.Sum(part => part.Size),
            Crc32C = parts.Aggregate(0U, (checksum, part) => Castagnoli.Concatenate(checksum, part.Crc32C, part.Size)),
            Modified = scope.Now,
            HasLayout = true,
            Attributes = Complete is null ? upload.Attributes : FileDescription.Checked(Complete(UploadRecords.Describe(upload), parts)),
        };
        BodyReader.CheckChecksum(Crc32C, file.Crc32C);
        if (file.Size > FileLimits.MaxFileBytes)
        {
            throw new StoreException(ErrorCode.ValueTooLarge, $"The parts have {file.Size} bytes; a file can have at most {FileLimits.MaxFileBytes}.");
        }

        plan.RequireUpload(upload.Content);
        plan.Add(Operation.Delete(ContentKeys.Of(ContentKind.Upload, upload.Content)).HandingOver());
        plan.Add(Operation.Put(ContentKeys.Of(ContentKind.Layout, upload.Content), new PartLayout([.. parts.Select(part => (part.Id, part.Size))]).Encode()));
        plan.Add(Leftover.Put(file));
        return NameChange.Put(file, [], terms.Expiry, terms.Lease) with { Durability = parts.Min(part => part.Size > 0 ? part.Durability : (int?)null) };
    }

    private ImmutableArray<FilePartInfo> Choose(ImmutableArray<FilePartInfo> present)
    {
        if (Parts is not { } chosen)
        {
            return present;
        }

        var (byNumber, parts) = (present.ToDictionary(part => part.Number), ImmutableArray.CreateBuilder<FilePartInfo>());
        foreach (var (number, checksum) in chosen)
        {
            if (parts.Count > 0 && number <= parts[^1].Number)
            {
                throw new StoreException(ErrorCode.BadRequest, $"The parts must be listed in rising order, but {number} follows {parts[^1].Number}.");
            }

            parts.Add(byNumber.TryGetValue(number, out var part) && (checksum ?? part.Crc32C) == part.Crc32C ? part : throw new StoreException(
                ErrorCode.InvalidPart, $"The upload has no part {number}{(part is null ? string.Empty : " with that checksum")}. Send the part again."));
        }

        return parts.DrainToImmutable();
    }
}
