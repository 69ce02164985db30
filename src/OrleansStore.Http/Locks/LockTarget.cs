using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Locks;

/// <summary>The name and the query parameters of a lock request.</summary>
/// <param name="Name">The lock's name.</param>
/// <param name="Token">The holder's token, or null if none was given.</param>
/// <param name="IsForced">Whether the lock is taken away from its current holder.</param>
/// <param name="Fence">The fencing token of the holder that a forced release applies to; null for any holder.</param>
internal readonly record struct LockTarget(StoreKey Name, LockToken? Token, bool IsForced, Revision? Fence)
{
    public const string TokenParameter = QueryParameters.LockList;
    public const string ForceParameter = "force";
    public const string FenceParameter = "fence";

    public static readonly string Mistake =
        $"lock must be a token as it was given with the lock, or up to {StoreLimits.MaxLocksPerWrite} tokens separated by commas.";

    /// <summary>Reads the target of a request.</summary>
    /// <param name="target">The target.</param>
    /// <param name="names">The parameters that may be given; each is a token, force or fence, in this order.</param>
    /// <param name="request">The parsed request, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(RequestTarget target, ReadOnlySpan<string> names, out LockTarget request, [NotNullWhen(false)] out Problem? problem)
    {
        request = default;
        ReadOnlySpan<char> path = target.Path;
        path = path[Route.LockPrefix.Length..];
        path = path.EndsWith(Route.KeepAliveSuffix, StringComparison.Ordinal) ? path[..^Route.KeepAliveSuffix.Length] : path;
        if (!QueryParameters.TryRead(target.Query, names, out var parameters, out problem) || !KeyText.TryRead(path, out var name, out problem))
        {
            return false;
        }

        if (name.Bytes.Length > StoreLimits.MaxLockNameBytes)
        {
            problem = new Problem(ProblemTypes.KeyTooLarge, $"The name of a lock has at most {StoreLimits.MaxLockNameBytes} bytes.");
            return false;
        }

        LockToken? token = null;
        if (names.Length > 0 && parameters[0] is { } text)
        {
            // Under nested locks OSTORE_LOCK lists the tokens of the outer locks too.
            problem = LockParameter.Read(text, out var tokens);
            token = tokens.Where(each => each.Name == name).ToArray() is [var only] ? only : null;
            problem ??= token is null ? Problem.BadRequest("lock must include exactly one token of the lock that the path names.") : null;
        }

        var force = names.Length > 1 ? parameters[1] : null;
        problem ??= force is null or "true" or "false" ? null : Problem.BadRequest("force must be true or false.");
        var fence = Revision.None;
        if (names.Length > 2 && parameters[2] is { } number)
        {
            fence = ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? new Revision(value) : Revision.None;
            problem ??= fence != Revision.None && force == "true"
                ? null
                : Problem.BadRequest("fence must be the number of a holder, and goes with force=true.");
        }

        request = new LockTarget(name, token, force == "true", fence == Revision.None ? null : fence);
        return problem is null;
    }
}
