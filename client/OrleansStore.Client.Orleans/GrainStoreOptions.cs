using System.Text.Json;
using OrleansStore.Client.Credentials;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Orleans;

/// <summary>The settings of the Orleans client. They are validated together by <see cref="FindErrors"/> before use.</summary>
public sealed class GrainStoreOptions : IRetryOptions
{
    /// <summary>
    /// The timeout of a call including all retries, in [1 ms, 60 s]. Default 5 s. If it is shorter than a failover of the store (about 2 s), writes during a
    /// failover return an unknown outcome.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long to wait for one attempt before the next is sent, in [1 ms, 60 s]. Default 2 s. A call waits this long if its silo fails. After an attempt that
    /// used all its time, the timeout doubles.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The first delay between two attempts, from 1 ms to <see cref="MaxBackoff"/>. It doubles with each retry, and half of each delay is random. Default 20
    /// ms.
    /// </summary>
    public TimeSpan InitialBackoff { get; set; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The longest delay between two attempts, in [1 ms, 60 s]. Default 500 ms. A delay that a router requests is honored even if it is longer.
    /// </summary>
    public TimeSpan MaxBackoff { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A token that the store issued, which identifies the caller in every call. Default: none, so calls are those of the anonymous user.</summary>
    /// <remarks>OpenID tokens work only over HTTP.</remarks>
    public string? Token { get; set; }

    /// <inheritdoc cref="StoreClientOptions.TokenProvider"/>
    public Func<CancellationToken, ValueTask<string>>? TokenProvider { get; set; }

    /// <summary>How often a client that is in use calls <see cref="TokenProvider"/> in the background: at least 1 s, or null for never.</summary>
    /// <remarks>The default is 1 minute, because grain calls do not report an expired token in the modes off and audit.</remarks>
    public TimeSpan? TokenRefreshInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The options of <c>AsJson</c> and <c>PutJson</c> in all views of this client, unless a call has its own. Default: none.</summary>
    public JsonSerializerOptions? JsonOptions { get; set; }

    /// <summary>Validates all options.</summary>
    /// <returns>One sentence per error, with the invalid value; empty if the options are valid.</returns>
    public IReadOnlyList<string> FindErrors()
    {
        List<string> errors = [];
        errors.CheckRetries(this);
        TokenSource.Check(errors, Token, TokenProvider, TokenRefreshInterval);
        return errors;
    }
}
