namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>The keys with one prefix in a running etcd or Consul. Failures are reported as <see cref="SourceException"/>.</summary>
internal interface IMirrorSource
{
    /// <summary>Reads all records as of one revision, in the order of their keys.</summary>
    Task<(ulong Revision, IAsyncEnumerable<SourceRecord> Records)> ListAsync(CancellationToken cancellationToken);

    /// <summary>Yields all later changes in order, each batch with the revision that it reaches. It ends only with an exception.</summary>
    /// <param name="after">The revision of the last listing or of the last batch.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    IAsyncEnumerable<(ulong Revision, List<SourceRecord> Changes)> FollowAsync(ulong after, CancellationToken cancellationToken);
}
