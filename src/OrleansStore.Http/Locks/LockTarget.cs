using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Locks;

/// <summary>Parses the target of a lock request. Invalid input throws <see cref="ProblemException"/>.</summary>
internal static class LockTarget
{
    public const string TokenParameter = QueryParameters.LockList;

    /// <summary>Returns the name of the lock that the path names.</summary>
    public static StoreKey ReadName(Exchange exchange)
    {
        var path = exchange.Target.Path[Route.LockPrefix.Length..];
        path = path.EndsWith(Route.KeepAliveSuffix, StringComparison.Ordinal) ? path[..^Route.KeepAliveSuffix.Length] : path;
        return KeyText.TryRead(path, out var name, out var problem) && name.Bytes.Length <= StoreLimits.MaxLockNameBytes
            ? name
            : throw new ProblemException(
                problem ?? new(ProblemTypes.KeyTooLarge, $"The lock name has {name.Bytes.Length} bytes. At most {StoreLimits.MaxLockNameBytes} are allowed."));
    }

    /// <summary>Returns the token of a lock from the <c>lock</c> parameter. Under nested locks, that parameter has the tokens of the outer locks too.</summary>
    public static LockToken ReadToken(string? text, StoreKey name)
    {
        ProblemException.ThrowIfAny(LockParameter.Read(text, out var tokens));
        return tokens.Where(each => each.Name == name).ToArray() is [var only]
            ? only
            : throw ProblemException.BadRequest("lock must include exactly one token of the lock that the path names.");
    }
}
