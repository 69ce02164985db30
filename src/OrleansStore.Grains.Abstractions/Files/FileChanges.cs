namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>The conditions and options of a change of a file.</summary>
/// <param name="Condition">Whether the file must exist, must not exist, or must have <paramref name="Revision"/>; null for no condition.</param>
/// <param name="Revision">The revision that the condition requires.</param>
/// <param name="Locks">The tokens of the locks that protect the change, separated by commas; null for none.</param>
/// <param name="TimeToLive">How long the file lives; null for the default.</param>
/// <param name="Lease">The id of the lease with which the file ends; null for none.</param>
/// <param name="IdempotencyKey">The key that all attempts share.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.file-terms")]
internal sealed record TermsMessage(GuardKind? Condition, Revision Revision, string? Locks, TimeSpan? TimeToLive, UInt128? Lease, string? IdempotencyKey);

/// <summary>The result of a change: the file, or the part of an upload. An <see cref="IUploadGrain"/> also reports its progress with it.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.file-outcome")]
internal sealed record FileOutcome(
    FileMessage? File = null, bool Created = false, int Durability = 0, PartMessage? Part = null, bool IsPending = false, bool WantsBytes = false);

/// <summary>Creates or replaces a file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.put-file")]
internal sealed record PutFile(string Path, BodyMessage Body, DescriptionMessage Description, TermsMessage Terms) : RouterRequest<FileOutcome>, IHasBody
{
    public RouterRequest<FileOutcome> With(BodyMessage body) => this with { Body = body };
}

/// <summary>Adds bytes to the end of a file, if its size is the offset.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.append-file")]
internal sealed record AppendFile(string Path, BodyMessage Body, long? Offset, DescriptionMessage Description, TermsMessage Terms)
    : RouterRequest<FileOutcome>, IHasBody
{
    public RouterRequest<FileOutcome> With(BodyMessage body) => this with { Body = body };
}

/// <summary>Renames a file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.move-file")]
internal sealed record MoveFile(string Source, string Path, Revision? SourceRevision, TermsMessage Terms) : RouterRequest<FileOutcome>;

/// <summary>Writes a new file with the bytes of another. It can take any time.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.copy-file")]
internal sealed record CopyFile(string Source, string Path, Revision? SourceRevision, TermsMessage Terms) : RouterRequest<FileOutcome>;

/// <summary>Brings back a version of a file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.undelete-file")]
internal sealed record UndeleteFile(string Path, Revision? Version, TermsMessage Terms) : RouterRequest<FileOutcome>;

/// <summary>Deletes a file. A missing file is refused with <see cref="ErrorCode.NotFound"/>.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.delete-file")]
internal sealed record DeleteFile(string Path, TermsMessage Terms) : RouterRequest<FileOutcome>;

/// <summary>Performs one step of a deletion of files by prefix. The namespace of the deletion has no meaning.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.delete-files")]
internal sealed record DeleteFiles(PrefixDeletion Deletion) : RouterRequest<PrefixDeletionResult>;

/// <summary>Performs a transaction that has compares or steps on files.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.commit-files")]
internal sealed record CommitFiles(Transaction Transaction, RequestIdentity Identity) : RouterRequest<WriteResult>;
