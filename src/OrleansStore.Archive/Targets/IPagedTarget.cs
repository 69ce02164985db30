namespace OrleansStore.Archive.Targets;

/// <summary>A target whose lists take one request for each page. A page that fails can be repeated alone.</summary>
internal interface IPagedTarget : IBackupTarget
{
    /// <summary>Returns some names below a folder, and the token of the next page, which is null after the last one.</summary>
    /// <param name="folder">One or more segments, without a final slash.</param>
    /// <param name="after">A full name. The list may leave out the names up to it in ordinal order.</param>
    /// <param name="token">The token from the previous page; null for the first one.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    Task<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(string folder, string? after, string? token, CancellationToken cancellationToken);
}
