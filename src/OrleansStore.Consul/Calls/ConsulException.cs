using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;

namespace OrleansStore.Consul.Calls;

/// <summary>Answers a request with an error as Consul does: a status and a line of plain text.</summary>
/// <remarks>Clients recognize some errors by their text, so those begin with Consul's words.</remarks>
internal sealed class ConsulException(int status, string message) : Exception(message)
{
    public int Status => status;

    /// <summary>The methods of the path, for status 405.</summary>
    public string? Allow { get; init; }

    public static ConsulException BadRequest(string message) => new(StatusCodes.Status400BadRequest, message);

    public static ConsulException NotFound(string message) => new(StatusCodes.Status404NotFound, message);

    /// <summary>Consul reports many mistakes of its callers with status 500, and clients expect that.</summary>
    public static ConsulException Failed(string message) => new(StatusCodes.Status500InternalServerError, message);

    /// <summary>The error for a parameter or member that cannot be ignored without changing the meaning of the request.</summary>
    public static ConsulException Unsupported(string what) => BadRequest($"OrleansStore does not support {what}. Nothing was changed.");

    /// <summary>Translates an error of the store.</summary>
    public static ConsulException Of(Problem problem) => problem.Type switch
    {
        var type when type == ProblemTypes.Unauthenticated => new(StatusCodes.Status403Forbidden, $"ACL not found: {problem.Detail}"),
        var type when type == ProblemTypes.Forbidden => new(StatusCodes.Status403Forbidden, $"Permission denied: {problem.Detail}"),
        var type when type == ProblemTypes.TooManyFailures => new(StatusCodes.Status429TooManyRequests, problem.Detail),

        // Consul's Go client and Patroni retry only status 500. After 429 they give up their lock.
        var type when type == ProblemTypes.Throttled => Failed($"rate limit exceeded: {problem.Detail}"),
        var type when type == ProblemTypes.Unavailable => Failed($"No cluster leader: {problem.Detail}"),
        var type when type == ProblemTypes.OutcomeUnknown => Failed("The request timed out. It may or may not have taken effect."),

        // A retry would be refused again.
        var type when type == ProblemTypes.DuplicateValue || type == ProblemTypes.InvalidDocument => BadRequest(problem.Detail),
        { Status: StatusCodes.Status413PayloadTooLarge } => new(StatusCodes.Status413PayloadTooLarge, problem.Detail),
        { Status: StatusCodes.Status400BadRequest or StatusCodes.Status414UriTooLong } => BadRequest(problem.Detail),

        // Other statuses, such as 404 and 409, are regular results to a client of Consul.
        _ => Failed(problem.Detail),
    };
}
