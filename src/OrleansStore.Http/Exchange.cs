using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features.Authentication;
using Microsoft.AspNetCore.Routing;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Targets;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http;

/// <summary>The state of one request and its response in a front. Other protocols than REST derive from it.</summary>
/// <param name="http">The server's view of the request. Valid until the answer is finished.</param>
/// <param name="target">The request target as it was sent.</param>
/// <param name="endpoint">The endpoint, or null if the API has no such path.</param>
/// <param name="facade">The facade that answers.</param>
internal class Exchange(HttpContext http, RequestTarget target, Endpoint? endpoint, FacadeContext facade) : IOverflowUser
{
    private readonly long _started = facade.Time.GetTimestamp();
    private string? _requestId;
    private AnswerLease? _answer;
    private BodyLease? _body;
    private IDisposable? _overflowSlot;
    private bool _isInStore;
    private TimeSpan _maxStaleness;

    public HttpContext Http { get; } = http;

    public RequestTarget Target { get; } = target;

    public Route Route { get; } = endpoint?.Metadata.GetMetadata<Route>() ?? Route.Unknown;

    /// <summary>The name of the operation in <see cref="StoreRoutes"/>, or null if the API does not have the path or the method.</summary>
    public string? Operation => endpoint?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;

    public FacadeContext Facade { get; } = facade;

    /// <summary>The keyspace that the request is for.</summary>
    public IStoreService Store { get; set; } = facade.Store;

    public IHeaderDictionary Headers => Http.Request.Headers;

    public HttpResponse Response => Http.Response;

    public string Method => Http.Request.Method;

    public bool IsHead => HttpMethods.IsHead(Method);

    /// <summary>The request's share of <see cref="FacadeContext.Bodies"/>. It is released when the request ends.</summary>
    public BodyLease Body => _body ??= new(Facade.Bodies, this);

    /// <summary>The request's share of <see cref="FacadeContext.Answers"/>. It is released when the request ends.</summary>
    public AnswerLease Answer => _answer ??= new(Facade.Answers, this);

    /// <summary>How long the caller waits, counted from the arrival of the request.</summary>
    public TimeSpan Timeout { get; set; } = facade.Options.DefaultTimeout;

    /// <summary>The caller's own id of a write; the default if there is none.</summary>
    public RequestIdentity Identity { get; set; }

    /// <summary>The result of authentication; null if the request has no credential for the store.</summary>
    public Caller? Caller { get; set; }

    /// <summary>The flow against whose shares the request counts. It is final once the caller is authenticated.</summary>
    public FlowId Flow => new(Facade.Keyspace ?? Target.Keyspace ?? Caller?.Credential?.Keyspace ?? Placement.Keyspace.DefaultName, Caller?.UserId ?? 0);

    /// <summary>Whether the request is for locks, leases, services or administration, which must work while their own keyspace is flooded.</summary>
    public virtual bool IsCoordination => Route.IsCoordination;

    /// <summary>The latest request to the store, which may know why it was throttled.</summary>
    public GuardedRequest? StoreRequest { get; set; }

    /// <summary>The span of the request; null if it is not traced.</summary>
    public TraceSpan? Trace { get; set; }

    /// <summary>Whether the credential was not accepted, and the client's address has exceeded its limit of such failures.</summary>
    public bool HasTooManyFailures { get; set; }

    /// <summary>Whether the response depends on the caller, so that a shared cache must not keep it.</summary>
    public bool IsPrivate { get; set; }

    /// <summary>The position in the store that the caller has seen. Responses advance it.</summary>
    public StorePosition Seen { get; private set; } = new();

    /// <summary>Whether a write was handed to the store. From then on, only the store knows its outcome.</summary>
    public bool IsProposed { get; private set; }

    /// <summary>The request id in the response: the store's, the caller's, or the server's trace id, which serves only to find the request in logs.</summary>
    public string RequestId =>
        _requestId ??= Identity.Id.Form != RequestIdForm.None ? Identity.Id.ToString() : Http.TraceIdentifier;

    /// <summary>Whether the caller went away, so that no answer can reach it.</summary>
    public bool IsAbandoned => Body.IsBroken || Http.RequestAborted.IsCancellationRequested;

    /// <summary>Whether the connection may be upgraded. The application's own authentication could not be repeated for the requests in frames.</summary>
    public bool MayMultiplex => Facade.Options.AllowsMultiplexing
        && HttpProtocol.IsHttp11(Http.Request.Protocol)
        && Http.Features.Get<IHttpAuthenticationFeature>()?.User?.Identity is not { IsAuthenticated: true };

    public TimeSpan Elapsed => Facade.Time.GetElapsedTime(_started);

    /// <summary>The remaining part of <see cref="Timeout"/>; zero or negative after the deadline.</summary>
    public TimeSpan Remaining => Timeout - Elapsed;

    /// <summary>Applies the staleness bound and the minimum position of a read.</summary>
    public void Use(in ReadLevel level) => (Seen, _maxStaleness) = (level.Seen ?? Seen, level.MaxStaleness);

    /// <summary>Takes an admission slot and returns the context for a call to the store. Marks a write as handed over.</summary>
    /// <param name="isWrite">Whether the request may change something.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the store works on too many requests.</exception>
    public RequestContext Enter(bool isWrite)
    {
        Admit();
        IsProposed |= isWrite;
        return Context with { Timeout = Max(Remaining, TimeSpan.FromMilliseconds(1)), Seen = Seen, MaxStaleness = _maxStaleness };
    }

    /// <summary>Takes an admission slot, unless the request has one.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the store works on too many requests.</exception>
    public void Admit()
    {
        if (!_isInStore && !Facade.Requests.TryEnter() && (_overflowSlot = TryTake(Facade.Requests.Overflow, 1)) is null)
        {
            Facade.Requests.CountRefused();
            throw new StoreException(ErrorCode.Throttled, RequestGate.Refusal, isTransient: true);
        }

        _isInStore = true;
    }

    /// <summary>Whether <see cref="Admit"/> would succeed although all ordinary slots are taken.</summary>
    public bool HasOverflowSlot()
    {
        using var slot = TryTake(Facade.Requests.Overflow, 1);
        return slot is not null;
    }

    public IDisposable? TryTake(Overflow overflow, long amount) => overflow.TryTake(Flow, IsCoordination, amount);

    /// <summary>Waits up to <see cref="Timeout"/> for memory for the response. Other requests may use the admission slot meanwhile.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the memory did not become free in time.</exception>
    public async ValueTask ReserveAnswerAsync(long bytes)
    {
        var wasAdmitted = _isInStore;
        using var timeout = new CancellationTokenSource(Timeout, Facade.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, Http.RequestAborted);
        Leave();
        try
        {
            await Answer.ReserveAsync(bytes, end.Token);
        }
        catch (OperationCanceledException) when (!IsAbandoned)
        {
            Facade.Answers.CountRefused();
            throw AnswerBudget.Throttled();
        }

        if (wasAdmitted)
        {
            Admit();
        }
    }

    /// <summary>Releases the admission slot and all memory.</summary>
    public void Release()
    {
        Leave();
        Body.Release();
        _answer?.Release();
    }

    /// <summary>Marks a write as handed over after it has entered, because the store now has its whole body.</summary>
    public void MarkProposed() => IsProposed = true;

    /// <summary>Releases the admission slot once the store has answered. From then on, the request waits only for its client.</summary>
    public void Leave()
    {
        if (_isInStore && _overflowSlot is null)
        {
            Facade.Requests.Exit();
        }

        _overflowSlot?.Dispose();
        (_isInStore, _overflowSlot) = (false, null);
    }

    /// <summary>Sets the bucket and the request id of the response.</summary>
    /// <param name="bucket">The bucket of the request's keys.</param>
    /// <param name="requestId">The store's id of the request.</param>
    public void Identify(BucketId bucket, RequestId requestId)
    {
        if (requestId.Form != RequestIdForm.None)
        {
            _requestId = requestId.ToString();
        }

        Response.Headers[HeaderNames.Bucket] = Texts.OfBucket(bucket);
        ClientHints.AddRoutes(this, bucket);
    }

    /// <summary>The identity of the caller.</summary>
    /// <remarks>HttpContext.User allocates a principal for an unauthenticated caller. Reading the feature avoids that.</remarks>
    public ClaimsPrincipal Principal => Caller ?? Http.Features.Get<IHttpAuthenticationFeature>()?.User ?? Facade.Anonymous;

    /// <summary>The caller and its whole timeout, for a call to the store that takes no admission slot.</summary>
    public RequestContext Context => new(Timeout, Principal) { Address = Http.Connection.RemoteIpAddress, Trace = Trace };

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
