using System.Collections.Immutable;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Locks;

/// <summary>The <c>lock</c> parameter of a write. It holds one token or several separated by commas, and may be repeated.</summary>
internal static class LockParameter
{
    /// <summary>Reads the value of the parameter, which is null if it was not given.</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? Read(string? text, out ImmutableArray<LockToken> tokens)
    {
        tokens = [];
        return text is null || LockToken.TryParseList(Uri.UnescapeDataString(text), out tokens) ? null : Problem.BadRequest(ValueText.InvalidLock);
    }
}
