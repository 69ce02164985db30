using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>The step of a plan that writes or deletes a name, with the file that the caller is told about.</summary>
/// <param name="Step">The step.</param>
/// <param name="File">The file, without its revision.</param>
internal sealed record NameChange(Operation Step, StoreFileInfo File)
{
    /// <summary>The least number of copies of the blocks that the request wrote; null if it wrote none.</summary>
    public int? Durability { get; init; }

    /// <summary>Writes a name. A content that it replaces goes to the trash.</summary>
    public static NameChange Put(StoreFileInfo file, ReadOnlySpan<byte> inlineBytes, Expiry expiry, LeaseId? lease)
    {
        // The marker of a directory or an S3 bucket must outlive the files in it, so it does not take the default time to live.
        if (file is { Size: 0, Path: [.., '/'] } && expiry.Kind == ExpiryKind.Never && lease is null)
        {
            expiry = Expiry.Permanent;
        }

        var put = Operation.Put(FileLimits.KeyOf(file.Path), FileRecordLayout.Encode(file, inlineBytes), file.ContentType, expiry, lease?.Owner);
        return new NameChange(put, file with { Lease = lease });
    }

    /// <summary>Writes a name that continues another one. It keeps that name's expiry and lease unless the terms have their own.</summary>
    public static NameChange Continue(StoreRecord former, StoreFileInfo file, ReadOnlySpan<byte> inlineBytes, FileTerms terms) =>
        terms.Lease is not null || terms.Expiry.Kind != ExpiryKind.Never ? Put(file, inlineBytes, terms.Expiry, terms.Lease)
        : former.Owner is { Kind: RecordOwnerKind.Lease } lease ? Put(file, inlineBytes, Expiry.Never, new LeaseId(lease.Id))

        // Without an expiry, the name would get the default time to live of its keyspace.
        : Put(file, inlineBytes, former.ExpiresAt is { } end ? Expiry.At(end) : Expiry.Permanent, null);

    /// <summary>Deletes a name. The file has a stamp if its directory gets a delete marker, which a missing name gets only if it always marks.</summary>
    public static NameChange Delete(FileScope scope, StoreKey name, bool alwaysMarks)
    {
        var rule = scope.RuleOf(name);
        VersionStamp? marker = rule is null ? null : new() { IsNull = rule.IsSuspended };
        var marks = alwaysMarks && rule is not null;
        var step = marks ? Operation.MarkDeleted(name) : Operation.Delete(name);
        return new NameChange(step, new StoreFileInfo { Path = name.GetText(), Size = 0, Modified = scope.Now, Stamp = marker });
    }

    /// <summary>Returns the change for a name that keeps its content. The plan must depend on the revision of the name.</summary>
    public NameChange KeepingContent() => this with { Step = Step.HandingOver() };
}
