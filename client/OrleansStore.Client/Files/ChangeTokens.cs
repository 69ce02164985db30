using System.Collections.Concurrent;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.FileSystemGlobbing;
using Microsoft.Extensions.Primitives;

namespace OrleansStore.Client.Files;

/// <summary>The change tokens of a file provider, one for each filter. Safe for concurrent use.</summary>
internal sealed class ChangeTokens
{
    private readonly ConcurrentDictionary<string, Waiter> _waiters = new(StringComparer.Ordinal);

    /// <summary>Returns a token that fires at the next change of a file that matches a path, a directory with a final slash, or a pattern.</summary>
    public IChangeToken Get(string? filter) => ProviderPath.Normalize(filter) is { } pattern && filter is { Length: > 0 }
        ? _waiters.GetOrAdd(filter[^1] == '/' ? $"{pattern}/**".TrimStart('/') : pattern, static pattern => new Waiter(pattern)).Token
        : NullChangeToken.Singleton;

    /// <summary>Fires the tokens that match one of the paths.</summary>
    public void Fire(IReadOnlyList<string> paths)
    {
        foreach (var entry in _waiters)
        {
            if (paths.Any(entry.Value.Matches) && _waiters.TryRemove(entry))
            {
                _ = entry.Value.FireAsync();
            }
        }
    }

    private sealed class Waiter
    {
        private readonly string _pattern;
        private readonly Matcher? _matcher;
        private readonly Func<Task> _cancelAsync;

        public Waiter(string pattern)
        {
            // The source has no timer and no wait handle, so it needs no disposal.
            var source = new CancellationTokenSource();
            (_pattern, _cancelAsync, Token) = (pattern, source.CancelAsync, new CancellationChangeToken(source.Token));
            _matcher = pattern.Contains('*', StringComparison.Ordinal) ? new Matcher(StringComparison.Ordinal).AddInclude(pattern) : null;
        }

        public IChangeToken Token { get; }

        public bool Matches(string path) => _matcher?.Match(path).HasMatches ?? path == _pattern;

        // Callbacks run on the thread pool, so a slow one does not delay the watch. As in PhysicalFileProvider, one that throws does not end it.
        public async Task FireAsync() => await _cancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
