using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http;

/// <summary>One request of the HTTP API. It builds the attempts and interprets their responses.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal abstract class StoreCall<TResult>
{
    private const int MaxProblemBytes = 64 * 1024;

    /// <summary>The name in metrics and traces.</summary>
    public abstract string Operation { get; }

    /// <summary>The size limit of a response, in bytes. It is set before the first attempt.</summary>
    public int MaxAnswerBytes { get; set; }

    /// <summary>Whether the request may be sent again after an attempt with an unknown outcome.</summary>
    public bool IsRepeatable { get; init; } = true;

    /// <inheritdoc cref="IAttempts{TResult}.PrefersLongAttempts"/>
    public virtual bool PrefersLongAttempts => false;

    /// <inheritdoc cref="IAttempts{TResult}.IsBulk"/>
    public virtual bool IsBulk => false;

    /// <inheritdoc cref="IAttempts{TResult}.AwaitsSlowAnswer"/>
    public virtual bool AwaitsSlowAnswer => false;

    /// <summary>Whether the request is short, so that it may share a multiplexed connection.</summary>
    public virtual bool IsMultiplexed => false;

    /// <summary>A key whose bucket's leader serves the request; null if it needs no particular leader.</summary>
    public virtual StoreKey? LeaderKey => null;

    /// <summary>How long the server may work on each attempt without a response, in addition to the timeout.</summary>
    public TimeSpan WorkTime { get; init; }

    /// <summary>The feature that the request needs, if a supported release of the store lacks it; otherwise null.</summary>
    public string? NewFeature { get; init; }

    /// <summary>Whether a valid response can exceed the size limit. Responses to writes are treated as short, so an oversized one counts as invalid.</summary>
    protected abstract bool HasLongAnswers { get; }

    /// <summary>Creates the message of one attempt. The store treats all attempts as the same request.</summary>
    public abstract HttpRequestMessage CreateMessage(Endpoint endpoint);

    /// <inheritdoc cref="IAttempts{TResult}.GiveUp"/>
    public abstract TResult GiveUp(bool mayBeUnderWay, StoreException fault);

    /// <summary>Releases the buffers of the request.</summary>
    /// <param name="mayBeInUse">Whether an abandoned attempt may still be reading them.</param>
    public virtual void End(bool mayBeInUse)
    {
    }

    /// <summary>Reads the response to an attempt.</summary>
    /// <exception cref="IOException">The connection broke. This can also throw <see cref="HttpRequestException"/>.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<Attempt<TResult>> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            return IsAnswer(response.StatusCode)
                ? JudgeAnswer(await ReadAnswerAsync(response, cancellationToken).ConfigureAwait(false))
                : await ReadProblemAsync(response, cancellationToken).ConfigureAwait(false);
        }
        catch (AnswerTooLongException e) when (HasLongAnswers && IsAnswer(response.StatusCode))
        {
            // A retry would get the same oversized response.
            return Attempt<TResult>.Refused(
                new StoreException(
                    ErrorCode.ValueTooLarge,
                    $"{e.Message} Raise {nameof(StoreClientOptions)}.{nameof(StoreClientOptions.MaxAnswerBytes)} to read it.",
                    innerException: e));
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for a string with an unpaired surrogate, which the JSON reader does not reject itself.
            return NotUnderstood(response, e);
        }
    }

    protected abstract bool IsAnswer(HttpStatusCode status);

    /// <exception cref="FormatException">The response has the wrong format. Invalid JSON throws <see cref="JsonException"/>.</exception>
    protected abstract ValueTask<TResult?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken);

    /// <summary>Returns the verdict on a regular response. Only the response to a batch can be incomplete.</summary>
    protected virtual Attempt<TResult> JudgeAnswer(TResult? answer) => Attempt<TResult>.Answered(answer);

    /// <summary>Converts a problem into a regular result. Returns false if the problem is a failure for this call.</summary>
    protected virtual bool TryAnswer(Problem problem, out TResult? answer)
    {
        answer = default;
        return false;
    }

    /// <summary>Returns the verdict on a problem that has a special meaning for this call; null for any other problem.</summary>
    protected virtual Attempt<TResult>? JudgeSpecially(Problem problem) => null;

    private async ValueTask<Attempt<TResult>> ReadProblemAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxProblemBytes, cancellationToken).ConfigureAwait(false);
        if (Problem.TryRead(body.Span) is { } problem)
        {
            return TryAnswer(problem, out var answer) ? Attempt<TResult>.Answered(answer) : JudgeSpecially(problem) ?? Judge(problem, response);
        }

        // The web server itself answers invalid HTTP, before the store sees it.
        return response.StatusCode == HttpStatusCode.BadRequest && body.Length == 0
            ? Attempt<TResult>.Refused(new StoreException(ErrorCode.BadRequest, "The server did not accept the request as valid HTTP."))
            : NotUnderstood(response, null);
    }

    private Attempt<TResult> Judge(Problem problem, HttpResponseMessage response)
    {
        switch (problem.Code)
        {
            case ErrorCode.Unavailable or ErrorCode.AccessStale:
                return Attempt<TResult>.NotServed(Blame.Slow, Transient(problem), RetryAfter(response));
            case ErrorCode.Throttled or ErrorCode.DiskFull or ErrorCode.MemoryFull:
                return Attempt<TResult>.NotServed(Blame.Undecided, Transient(problem), RetryAfter(response));
            case ErrorCode.Unauthenticated when response.StatusCode == HttpStatusCode.TooManyRequests:
                // The failures may be those of another program at this address, so the credential may be accepted after the delay.
                return Attempt<TResult>.NotServed(Blame.Undecided, Transient(problem), RetryAfter(response));
            case ErrorCode.OutcomeUnknown:
                return Attempt<TResult>.Lost(Blame.Slow, Transient(problem));
            case var _ when NewFeature is not null && problem.IsUnknownRequest:
                return Attempt<TResult>.Refused(
                    new StoreException(ErrorCode.NotUpgraded, $"The datacenter runs a release without {NewFeature}. Upgrade all datacenters first."));
            default:
                return Attempt<TResult>.Refused(new StoreException(problem.Code, problem.Detail) { Refusal = problem.Refusal });
        }
    }

    /// <summary>
    /// Classifies a response that a store of this version would not send. The outcome is unknown, because a proxy may have forwarded the request anyway.
    /// </summary>
    private static Attempt<TResult> NotUnderstood(HttpResponseMessage response, Exception? cause) => Attempt<TResult>.Lost(
        Blame.Broken,
        new StoreException(
            ErrorCode.Unavailable,
            $"{response.RequestMessage?.RequestUri?.Authority} answered {(int)response.StatusCode}, but the response is not a store's. Check the address.",
            isTransient: true, cause));

    private static StoreException Transient(Problem problem) => new(problem.Code, problem.Detail, isTransient: true);

    private static TimeSpan RetryAfter(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues(HeaderNames.RetryAfter, out var values) &&
        int.TryParse(values.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : TimeSpan.Zero;
}
