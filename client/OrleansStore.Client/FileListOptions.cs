namespace OrleansStore.Client;

/// <summary>Options for listing files. The timeout applies to each page. Immutable.</summary>
public sealed record FileListOptions : CallOptions
{
    /// <summary>The text that ends the name of a directory, usually <c>/</c>. With null, the list has all files below the prefix and no directories.</summary>
    public string? Delimiter { get; init; }

    /// <summary>Whether to list the files that were deleted or moved away within the keyspace's history, instead of the present files.</summary>
    public bool ListsDeleted { get; init; }

    /// <summary>Whether to list the old versions and delete markers of versioned directories too. The newest version of a path comes first.</summary>
    /// <remarks>Each file then has <see cref="StoreFileInfo.Versioning"/>. Its revision names it in a read and in an undeletion.</remarks>
    public bool ListsVersions { get; init; }

    /// <summary>The number of entries in each request, from 1 to <see cref="FileLimits.MaxPageItems"/>, which is the default.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int PageSize { get; init => field = Arguments.InRange(value, 1, FileLimits.MaxPageItems, nameof(PageSize)); } = FileLimits.MaxPageItems;

    /// <summary>The consistency level; null for a linearizable read, or for the level that the session or <see cref="MaxStaleness"/> implies.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not a member of the enumeration.</exception>
    public ReadConsistency? Consistency { get; init => field = value is { } level ? new ReadOptions { Consistency = level }.Consistency : null; }

    /// <inheritdoc cref="ReadOptions.MaxStaleness"/>
    public TimeSpan? MaxStaleness { get; init => field = Arguments.Duration(value, StoreLimits.MaxStaleness, nameof(MaxStaleness)); }

    internal ReadOptions ToReadOptions() => new() { Timeout = Timeout, Seen = Seen, GivenConsistency = Consistency, MaxStaleness = MaxStaleness };
}
