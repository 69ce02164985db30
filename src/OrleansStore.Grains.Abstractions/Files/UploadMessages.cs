namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>Begins an upload in parts.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.begin-upload")]
internal sealed record BeginUpload(string Path, DescriptionMessage Description) : RouterRequest<UploadMessage>;

/// <summary>Reads an upload with all its parts.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-upload")]
internal sealed record GetUpload(string Upload) : RouterRequest<UploadState>;

/// <summary>An upload with its parts, in the order of their numbers.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.upload-state")]
internal sealed record UploadState(UploadMessage Upload, PartMessage[] Parts);

/// <summary>Lists a page of the uploads that follow a path and an id. Both are empty for the first page.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.list-uploads")]
internal sealed record ListUploads(string PathPrefix, string AfterPath, string AfterId) : RouterRequest<UploadPage>;

/// <summary>A page of uploads.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.upload-page")]
internal sealed record UploadPage(UploadMessage[] Items, bool HasMore);

/// <summary>Stores a part of an upload.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.put-part")]
internal sealed record PutPart(string Upload, int Number, BodyMessage Body) : RouterRequest<FileOutcome>, IHasBody
{
    public RouterRequest<FileOutcome> With(BodyMessage body) => this with { Body = body };
}

/// <summary>Makes a file of the given parts of an upload, or of all if they are null.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.commit-upload")]
internal sealed record CommitUpload(string Upload, PartMessage[]? Parts, uint? Crc32C, TermsMessage Terms) : RouterRequest<FileOutcome>;

/// <summary>Ends an upload without a file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.abort-upload")]
internal sealed record AbortUpload(string Upload) : RouterRequest<FileOutcome>;
