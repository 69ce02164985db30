namespace OrleansStore.Verification.Linearizability;

/// <summary>
/// Remembers the failed combinations of placed steps and resulting state (Lowe's memoization). Entries are compared exactly; hashes serve only for lookup.
/// </summary>
internal sealed class VisitedStates
{
    private readonly HashSet<ulong[]> _states = new(new WordsComparer());

    /// <returns>False if the combination was already visited.</returns>
    /// <param name="done">One bit per step.</param>
    /// <param name="state">The state after them.</param>
    /// <param name="detours">The number of detours used to reach this state.</param>
    public bool TryAdd(ReadOnlySpan<ulong> done, ComponentState state, int detours)
    {
        // Most of the history lies before or after the current position, so omit the leading all-ones words and the trailing zero words.
        var start = done.IndexOfAnyExcept(ulong.MaxValue);
        start = start < 0 ? done.Length : start;
        var end = done.LastIndexOfAnyExcept(0UL) + 1;
        var middle = end > start ? done[start..end] : [];
        return _states.Add([((ulong)detours << 32) | (uint)start, .. middle, .. state.Words]);
    }

    public void Clear() => _states.Clear();

    private sealed class WordsComparer : IEqualityComparer<ulong[]>
    {
        public bool Equals(ulong[]? left, ulong[]? right) => left.AsSpan().SequenceEqual(right);

        public int GetHashCode(ulong[] words)
        {
            var hash = 14695981039346656037UL;
            foreach (var word in words)
            {
                hash = unchecked((hash ^ word) * 1099511628211UL);
                hash ^= hash >> 29;
            }

            return unchecked((int)(hash ^ (hash >> 32)));
        }
    }
}
