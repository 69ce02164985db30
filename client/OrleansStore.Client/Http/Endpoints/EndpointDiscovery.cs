using System.Collections.Immutable;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>Discovers silos that are not configured, by fetching their addresses from the store while there are requests.</summary>
/// <remarks>
/// An address is used only after the expected datacenter of the same store has responded there. Behind a proxy or in a container, it may lead nowhere or to
/// another server. If a configured endpoint uses HTTPS, only HTTPS addresses are accepted. Loopback addresses are accepted only if one is configured, and a
/// credential leaves the machine unencrypted only if a configured endpoint does that too. These rules keep requests and their headers from reaching an
/// unintended server.
/// </remarks>
/// <param name="given">The addresses that the client was given.</param>
/// <param name="time">The clock.</param>
/// <param name="fetch">Fetches the addresses from a datacenter; returns null if there is no valid response.</param>
/// <param name="learn">Receives the discovered addresses.</param>
internal sealed class EndpointDiscovery(
    ImmutableArray<Uri> given,
    TimeProvider time,
    Func<Uri, CancellationToken, ValueTask<EndpointsAnswer?>> fetch,
    Action<ImmutableArray<Uri>> learn)
{
    /// <summary>How long a discovery result is used before it is refreshed.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>The maximum number of discovered addresses.</summary>
    public const int MaxLearnt = 32;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    // The delay after an incomplete search doubles. It stays short while the store has never answered, because the client cannot fail over until then.
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelayWithoutAnswer = TimeSpan.FromSeconds(5);

    private readonly long _origin = time.GetTimestamp();
    private long _nextTicks;
    private TimeSpan _retryDelay = FirstRetryDelay;
    private bool _hasAnswer;
    private ImmutableArray<Uri> _learnt = [];

    /// <summary>Whether requests have a token, or a header that may be a credential.</summary>
    public bool SendsCredentials { get; init; }

    /// <summary>The search that runs, or ran last.</summary>
    public Task Searching { get; private set; } = Task.CompletedTask;

    /// <summary>Starts a search if the last one is too old.</summary>
    public void BeginIfDue()
    {
        var now = time.GetElapsedTime(_origin).Ticks;
        var next = Interlocked.Read(ref _nextTicks);
        if (now >= next && Searching.IsCompleted && Interlocked.CompareExchange(ref _nextTicks, now + Interval.Ticks, next) == next)
        {
            Searching = SearchAsync();
        }
    }

    private async Task SearchAsync()
    {
        // The silos that a configured address already reaches, under any host name.
        var reached = new HashSet<string>(StringComparer.Ordinal);
        EndpointsAnswer? known = null;
        foreach (var address in given.Concat(_learnt))
        {
            if ((known is null || given.Contains(address)) && await FetchAsync(address).ConfigureAwait(false) is { } answer)
            {
                known ??= answer;
                _ = given.Contains(address) && reached.Add(answer.Silo ?? answer.Datacenter);
            }
        }

        if (known is null)
        {
            RetrySoon();
            return;
        }

        var isComplete = _hasAnswer = true;
        var found = ImmutableArray.CreateBuilder<Uri>();
        foreach (var (datacenter, text, silo) in known.Endpoints.Take(MaxLearnt))
        {
            if (reached.Contains(silo ?? datacenter)
                || !Uri.TryCreate(text, UriKind.Absolute, out var address) || !IsAcceptable(address) || given.Contains(address))
            {
                continue;
            }

            if (_learnt.Contains(address)
                || (await FetchAsync(address).ConfigureAwait(false) is { } answer && answer.Store == known.Store && answer.Datacenter == datacenter))
            {
                found.Add(address);
            }
            else
            {
                // The lookup of its name may have been slow.
                isComplete = false;
            }
        }

        _learnt = found.ToImmutable();
        learn(_learnt);
        if (isComplete)
        {
            _retryDelay = FirstRetryDelay;
        }
        else
        {
            RetrySoon();
        }
    }

    private void RetrySoon()
    {
        Interlocked.Exchange(ref _nextTicks, (time.GetElapsedTime(_origin) + _retryDelay).Ticks);
        _retryDelay = TimeSpan.FromTicks(Math.Min(2 * _retryDelay.Ticks, (_hasAnswer ? Interval : MaxDelayWithoutAnswer).Ticks));
    }

    private bool IsAcceptable(Uri address) =>
        (address.Scheme == Uri.UriSchemeHttps || (address.Scheme == Uri.UriSchemeHttp && !given.Any(static each => each.Scheme == Uri.UriSchemeHttps)))
        && address.PathAndQuery == "/" && address.Fragment.Length == 0 && address.UserInfo.Length == 0
        && (!address.IsLoopback || given.Any(static each => each.IsLoopback))
        && (!SendsCredentials || address.IsLoopback || address.Scheme == Uri.UriSchemeHttps || given.Any(static each => !each.IsLoopback));

    private async ValueTask<EndpointsAnswer?> FetchAsync(Uri address)
    {
        using var end = new CancellationTokenSource(RequestTimeout, time);
        return await fetch(address, end.Token).ConfigureAwait(false);
    }
}
