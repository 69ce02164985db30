using OrleansStore.Client.Credentials;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Supplies the router of one keyspace with the client's current token. Safe for concurrent use.</summary>
internal sealed class RouterSource
{
    private readonly IStoreRouter _router;
    private readonly TokenSource? _provider;
    private volatile Binding? _current;

    public RouterSource(IStoreRouter router, GrainStoreOptions options, TimeProvider time)
    {
        _router = options.Token is { } token ? router.WithToken(token.Trim()) : router;
        _provider = TokenSource.Create(token: null, options.TokenProvider, time, options.TokenRefreshInterval);
        Time = time;
        HasToken = options.Token is not null || _provider is not null;
    }

    private RouterSource(RouterSource whole, string keyspace) =>
        (_router, _provider, Time, HasToken) = (whole._router.InKeyspace(keyspace), whole._provider, whole.Time, whole.HasToken);

    public bool HasToken { get; }

    public TimeProvider Time { get; }

    public string KeyspaceName => _router.KeyspaceName;

    /// <summary>The router for all calls; null if the tokens come from a provider.</summary>
    public IStoreRouter? Fixed => _provider is null ? _router : null;

    public RouterSource InKeyspace(string name) => new(this, name);

    /// <summary>Whether the provider has supplied a newer token than that of a router.</summary>
    public bool IsOutdated(IStoreRouter router) =>
        _provider?.Peek() is { } token && _current is { } current && (current.Router != router || current.Token != token);

    /// <summary>Returns the router with the current token.</summary>
    /// <exception cref="StoreException">The provider failed.</exception>
    /// <exception cref="TimeoutException">The provider has not returned yet. The next call waits for the same token.</exception>
    public async ValueTask<IStoreRouter> GetAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (_provider is null)
        {
            return _router;
        }

        var next = _provider.GetAsync(cancellationToken);
        var token = next.IsCompleted ? await next : await next.AsTask().WaitAsync(timeout, Time, cancellationToken);
        return (_current is { } known && known.Token == token ? known : _current = new Binding(token, _router.WithToken(token))).Router;
    }

    /// <summary>Asks the provider for a new token after the store has refused that of a router. The exceptions are those of <see cref="GetAsync"/>.</summary>
    /// <returns>Whether there now is a different token, so that repeating the request may help.</returns>
    public async ValueTask<bool> TryRenewAsync(IStoreRouter refused, TimeSpan timeout, CancellationToken cancellationToken) =>
        _provider is not null && _current is { } current && (current.Router != refused
            || await _provider.TryRenewAsync(current.Token, cancellationToken).AsTask().WaitAsync(timeout, Time, cancellationToken));

    // Not a record, whose ToString would show the token.
    private sealed class Binding(string token, IStoreRouter router)
    {
        public string Token => token;

        public IStoreRouter Router => router;
    }
}
