using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;
using OrleansStore.Client.Files;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>An <see cref="IFileProvider"/> for one directory of the store. Safe for concurrent use.</summary>
/// <remarks>
/// <para>A watch keeps the names, sizes and times of all files in memory, so lookups never wait, and a change becomes visible shortly after it was made. The
/// bytes are read from the store for each stream. During an outage the provider keeps the last known names.</para>
/// <para>Paths are case-sensitive and cannot leave the root. A file is hidden if a segment of its path below the root is empty or begins with a dot, as in
/// <c>.env</c> and <c>.git/config</c>.</para>
/// </remarks>
public sealed class StoreFileProvider : IFileProvider, IAsyncDisposable, IDisposable
{
    /// <summary>The most files that a provider keeps in memory.</summary>
    public const int MaxFiles = 1_000_000;

    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly FileScope _scope;
    private readonly ChangeTokens _tokens = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _watching;
    private FileIndex _index = new();
    private volatile Exception? _failure;

    private StoreFileProvider(FileScope scope)
    {
        _scope = scope;
        _watching = WatchAsync(_stop.Token);
    }

    /// <summary>Why the provider may be out of date; null while its watch works. The provider keeps trying until it is disposed of.</summary>
    public Exception? WatchFailure => _failure;

    /// <inheritdoc/>
    public IFileInfo GetFileInfo(string subpath)
    {
        var path = subpath is [.., '/'] ? null : ProviderPath.Normalize(subpath);
        lock (_lock)
        {
            return path is not null && _index.Find(path) is { } file
                ? new ProviderEntry(_scope, path[(path.LastIndexOf('/') + 1)..], file)
                : new NotFoundFileInfo(subpath);
        }
    }

    /// <inheritdoc/>
    public IDirectoryContents GetDirectoryContents(string subpath)
    {
        var path = ProviderPath.Normalize(subpath);
        lock (_lock)
        {
            return path is not null && _index.List(path.Length == 0 ? "" : $"{path}/") is { } children
                ? new ProviderEntry.Contents([.. children.Select(child => new ProviderEntry(_scope, child.Name, child.File))])
                : NotFoundDirectoryContents.Singleton;
        }
    }

    /// <summary>Returns a token that fires when a matching file is created, changed or removed.</summary>
    /// <param name="filter">A path, a directory with a slash at its end, or a pattern such as <c>**/*.css</c>.</param>
    public IChangeToken Watch(string filter) => _tokens.Get(filter);

    /// <summary>Ends the watch. Streams that are open keep working.</summary>
    public void Dispose() => _stop.Cancel();

    /// <summary>Ends the watch and waits for that. Streams that are open keep working.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
    }

    /// <summary>Creates a provider for the prefix of a scope, and waits until it knows all files.</summary>
    internal static async ValueTask<StoreFileProvider> OpenAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var provider = new StoreFileProvider(scope);
        try
        {
            await provider._listed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            return provider;
        }
        catch
        {
            await provider.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await FollowAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // No caller is waiting after the first list, so every failure is kept for WatchFailure.
                _failure = e;
                _listed.TrySetException(e);
            }

            await Task.Delay(RestartPause, _scope.Transport.Retries.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        // A new list replaces the old one only when it is complete, so files do not disappear for a moment.
        FileIndex? listing = null;
        var events = new StoreFiles(_scope).WatchAsync("", new FileWatchOptions { Initial = true, ReportOutages = true }, cancellationToken);
        await foreach (var received in events.ConfigureAwait(false))
        {
            listing = received.Kind == WatchEventKind.Open ? new FileIndex() : listing;
            if (listing is null)
            {
                _tokens.Fire(Apply(_index, received));
            }
            else if (received.Kind == WatchEventKind.Listed)
            {
                Replace(listing);
                listing = null;
            }
            else
            {
                Apply(listing, received);
            }

            if (received.Kind == WatchEventKind.Unavailable)
            {
                var outage = new StoreException(ErrorCode.Unavailable, received.Detail ?? "No datacenter serves the watch.", isTransient: true);
                _failure = _listed.Task.IsCompleted ? outage : throw outage;
            }
            else if (listing is null)
            {
                _failure = null;
            }
        }
    }

    /// <returns>The paths that changed.</returns>
    private List<string> Apply(FileIndex index, FileWatchEvent received)
    {
        lock (_lock)
        {
            List<string> paths = [.. received.Changes.Where(index.Apply).Select(static change => change.Path)];
            return index.Count <= MaxFiles
                ? paths
                : throw new StoreException(ErrorCode.RangeTooLarge, $"The directory has more than {MaxFiles} files. Create the provider for a smaller one.");
        }
    }

    private void Replace(FileIndex index)
    {
        var changed = _index.FindDifferences(index);
        lock (_lock)
        {
            _index = index;
        }

        _tokens.Fire(changed);
        _listed.TrySetResult();
    }
}
