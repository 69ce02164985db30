using System.Security.Claims;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Replies;
using OrleansStore.Service;

namespace OrleansStore.Http;

/// <summary>The state that all requests of one front share.</summary>
/// <param name="Store">The store that is served.</param>
/// <param name="Options">The bounds; validated.</param>
/// <param name="Time">The clock of deadlines and durations.</param>
/// <param name="Log">The logger for internal errors.</param>
internal sealed record FacadeContext(IStoreService Store, HttpFacadeOptions Options, TimeProvider Time, ILogger Log)
{
    private readonly SharedLimits _shared = Options.Shared ?? new(Options, Time, Store);

    /// <summary>The keyspace of a front that serves only one.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The memory for request bodies.</summary>
    public BodyBudget Bodies => _shared.Bodies;

    /// <summary>The memory for responses that clients have not read yet.</summary>
    public AnswerBudget Answers => _shared.Answers;

    /// <summary>The limit on failed authentications.</summary>
    public FailureLimiter Failures => _shared.Failures;

    /// <summary>The limit on wrong passwords.</summary>
    public FailureLimiter WrongPasswords => _shared.WrongPasswords;

    /// <summary>Which pages of other origins may call the store; null if none may.</summary>
    public CrossOriginPolicy? Cors { get; } = Options.CorsOrigins.Count > 0 ? new(Options.CorsOrigins) : null;

    /// <summary>The protection of an open store against web pages.</summary>
    public WebPageGuard Pages { get; } = new(Store.Access, Options.AllowedHosts);

    /// <summary>The admission slots for requests to the store. Each front has its own, so a stalled keyspace of one does not block the others.</summary>
    public RequestGate Requests { get; } = new(Options.MaxConcurrentRequests);

    /// <summary>The buffers in which small JSON answers are written.</summary>
    public JsonReplyPool Replies { get; } = new();

    /// <summary>The principal of unauthenticated callers.</summary>
    public ClaimsPrincipal Anonymous { get; } = new(new ClaimsIdentity());
}
