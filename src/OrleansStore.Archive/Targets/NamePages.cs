namespace OrleansStore.Archive.Targets;

/// <summary>Reads a list one page at a time, and continues after a page has failed. Used by one caller at a time.</summary>
/// <remarks>A target without pages has to begin again then, so names can repeat.</remarks>
internal sealed class NamePages(IBackupTarget target, string folder, string? after) : IAsyncDisposable
{
    private const int PageNames = 1000;

    // The list of a target without pages, while no call is reading it.
    private Listing? _idle;

    /// <summary>Returns the page that follows a token, and the next token, which is null after the last page.</summary>
    public async Task<(IReadOnlyList<string> Names, string? Next)> ReadAsync(string? token, Action progress, CancellationToken cancellationToken)
    {
        if (target is IPagedTarget paged)
        {
            return await paged.ListPageAsync(folder, after, token, cancellationToken);
        }

        var listing = Interlocked.Exchange(ref _idle, null) ?? new Listing(target, folder);
        try
        {
            List<string> names = [];
            using (cancellationToken.Register(listing.Stop.Cancel))
            {
                while (names.Count < PageNames && await listing.Names.MoveNextAsync())
                {
                    names.Add(listing.Names.Current);
                    progress();
                }
            }

            cancellationToken.ThrowIfCancellationRequested();
            _idle = listing;
            return (names, names.Count == PageNames ? names[^1] : null);
        }
        catch
        {
            await listing.DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _idle, null)?.DisposeAsync() ?? default;

    private sealed class Listing : IAsyncDisposable
    {
        public Listing(IBackupTarget target, string folder) => Names = target.ListAsync(folder, Stop.Token).GetAsyncEnumerator(Stop.Token);

        public CancellationTokenSource Stop { get; } = new();

        public IAsyncEnumerator<string> Names { get; }

        public async ValueTask DisposeAsync()
        {
            await Names.DisposeAsync();
            Stop.Dispose();
        }
    }
}
