namespace OrleansStore.Client.Credentials;

/// <summary>Supplies the token of one client. It keeps a provider's token until it is refused or refreshed. Safe for concurrent use.</summary>
internal sealed class TokenSource
{
    /// <summary>The length limit of a token. It is half of the server's limit for all headers.</summary>
    public const int MaxLength = 16 * 1024;

    /// <summary>After this time a call of the provider is abandoned, so that one that hangs does not block all later requests.</summary>
    public static readonly TimeSpan ProviderTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MinRefreshInterval = TimeSpan.FromSeconds(1);

    private readonly Func<CancellationToken, ValueTask<string>>? _provider;
    private readonly TimeProvider _time;
    private readonly TimeSpan? _refreshInterval;
    private readonly Lock _lock = new();
    private volatile string? _current;
    private Task<string>? _fetching;
    private long _fetchedAt;

    private TokenSource(string? token, Func<CancellationToken, ValueTask<string>>? provider, TimeProvider time, TimeSpan? refreshInterval) =>
        (_current, _provider, _time, _refreshInterval) = (token?.Trim(), provider, time, refreshInterval);

    /// <summary>Returns the source for options that passed <see cref="Check"/>, or null if they have no token.</summary>
    public static TokenSource? Create(
        string? token, Func<CancellationToken, ValueTask<string>>? provider, TimeProvider time, TimeSpan? refreshInterval = null) =>
        token is null && provider is null ? null : new TokenSource(token, provider, time, refreshInterval);

    /// <summary>Adds a sentence to <paramref name="errors"/> if the options for tokens are invalid.</summary>
    public static void Check(List<string> errors, string? token, Func<CancellationToken, ValueTask<string>>? provider, TimeSpan? refreshInterval)
    {
        if (refreshInterval < MinRefreshInterval)
        {
            errors.Add($"TokenRefreshInterval is {refreshInterval}; it must be null or at least 1 s.");
        }

        if (token is not null && provider is not null)
        {
            errors.Add("Token and TokenProvider are both set; set only one of them.");
        }
        else if (token is not null && FindDefect(token) is { } defect)
        {
            errors.Add($"Token {defect}.");
        }
    }

    /// <summary>Returns why a text cannot be a token, as the end of a sentence that does not quote it, or null. Surrounding white space is ignored.</summary>
    public static string? FindDefect(string? token) => token.AsSpan().Trim() switch
    {
        { IsEmpty: true } => "is empty",
        { Length: > MaxLength } => $"is longer than {MaxLength} characters",
        var text when text.ContainsAnyExceptInRange('!', '~') => "contains a space, a line break or a character outside ASCII; give the token alone",
        _ => null,
    };

    /// <summary>Returns the current token. If there is none, concurrent callers share one call of the provider.</summary>
    /// <exception cref="StoreException">The provider failed. The exception is transient, and the next call tries the provider again.</exception>
    public ValueTask<string> GetAsync(CancellationToken cancellationToken) =>
        Peek() is { } token ? new(token) : new(JoinFetch(outdated: null).WaitAsync(cancellationToken));

    /// <summary>Returns the current token, if there is one, and starts a refresh if one is due. It does not wait for the provider.</summary>
    public string? Peek()
    {
        if (_refreshInterval is { } interval && _current is { } token)
        {
            Refresh(token, interval);
        }

        return _current;
    }

    /// <summary>Starts a refresh, because the store has served a request without accepting its token.</summary>
    public void ReportIgnored(string token) => Refresh(token, MinRefreshInterval);

    /// <summary>Discards a token that the store has refused, unless it was already replaced, and gets the next one.</summary>
    /// <returns>Whether there now is a different token, so that repeating the request may help.</returns>
    /// <exception cref="StoreException">The provider failed.</exception>
    public async ValueTask<bool> TryRenewAsync(string refused, CancellationToken cancellationToken)
    {
        if (_provider is null)
        {
            return false;
        }

        lock (_lock)
        {
            if (_current == refused)
            {
                _current = null;
            }
        }

        return await GetAsync(cancellationToken).ConfigureAwait(false) != refused;
    }

    private void Refresh(string token, TimeSpan minAge)
    {
        if (_provider is not null && _time.GetElapsedTime(Volatile.Read(ref _fetchedAt)) >= minAge)
        {
            // If the provider fails, the token stays in use. Callers learn of the failure once the store refuses the token.
            _ = JoinFetch(token);
        }
    }

    private Task<string> JoinFetch(string? outdated)
    {
        TaskCompletionSource<string> result;
        lock (_lock)
        {
            if ((_current is { } token && token != outdated ? Task.FromResult(token) : _fetching) is { } known)
            {
                return known;
            }

            result = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            _fetching = result.Task;
        }

        // The provider is the user's code, so it runs outside the lock. The task reports only through the completion source.
        _ = FetchAsync(result);
        return result.Task;
    }

    private async Task FetchAsync(TaskCompletionSource<string> result)
    {
        using var timeout = new CancellationTokenSource(ProviderTimeout, _time);
        var call = CallProviderAsync(timeout.Token).WaitAsync(timeout.Token);
        await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cause = call.Exception?.InnerException;
        var failure = cause is not null ? $"The token provider failed: {cause.Message}"
            : call.IsCanceled ? $"The token provider was cancelled, or did not return within {ProviderTimeout.TotalSeconds:0} s."
            : FindDefect(call.Result) is { } defect ? $"The token from the token provider {defect}."
            : null;
        var token = failure is null ? call.Result.Trim() : null;
        lock (_lock)
        {
            Volatile.Write(ref _fetchedAt, _time.GetTimestamp());
            (_current, _fetching) = (token ?? _current, null);
        }

        if (token is not null)
        {
            result.SetResult(token);
            return;
        }

        result.SetException(new StoreException(ErrorCode.Unauthenticated, failure!, isTransient: true, cause));

        // Observe the exception, because all callers may have stopped waiting.
        _ = result.Task.Exception;
    }

    private async Task<string> CallProviderAsync(CancellationToken cancellationToken) => await _provider!(cancellationToken).ConfigureAwait(false);
}
