namespace OrleansStore.Verification.Linearizability;

/// <summary>The records of one component at one position in an order, with the known bounds of their revisions.</summary>
/// <remarks>
/// If the outcome of a write is unknown, no client received its revision. The state keeps a range for that revision, which later responses narrow.
/// </remarks>
internal readonly struct ComponentState
{
    private const int WordsPerKey = 4;
    private readonly ulong[] _words;

    private ComponentState(ulong[] words) => _words = words;

    /// <summary>A lower bound on the bucket's revision.</summary>
    public ulong LastRevision => _words[0];

    public ReadOnlySpan<ulong> Words => _words;

    private int KeyCount => (_words.Length - 1) / WordsPerKey;

    public static ComponentState Create(int keys) => new(new ulong[1 + (keys * WordsPerKey)]);

    public void CopyTo(ComponentState other) => _words.CopyTo(other._words, 0);

    public int ContentOf(int key) => (int)_words[OffsetOf(key)];

    /// <summary>Returns the inclusive range of the record's modify revision; 0 and 0 if there is no record.</summary>
    public (ulong Low, ulong High) RevisionOf(int key) => (_words[OffsetOf(key) + 1], _words[OffsetOf(key) + 2]);

    /// <summary>Returns the index of the step that wrote the record with an unknown revision; -1 if the revision is known.</summary>
    public int WriterOf(int key) => (int)_words[OffsetOf(key) + 3] - 1;

    public void Put(int key, int content, ulong low, ulong high, int writer) =>
        (_words[OffsetOf(key)], _words[OffsetOf(key) + 1], _words[OffsetOf(key) + 2], _words[OffsetOf(key) + 3]) = ((ulong)content, low, high,
            (ulong)(writer + 1));

    public void Delete(int key) => Put(key, 0, 0, 0, -1);

    /// <summary>Records that the bucket's revision is at least the given one.</summary>
    public void RaiseTo(ulong revision) => _words[0] = Math.Max(_words[0], revision);

    /// <summary>Narrows the revision range of a record, and of all other records that the same step wrote.</summary>
    public void Narrow(int key, ulong low, ulong high)
    {
        RaiseTo(low);
        var writer = WriterOf(key);
        for (var other = 0; other < KeyCount; other++)
        {
            if (other == key || (writer >= 0 && WriterOf(other) == writer))
            {
                (_words[OffsetOf(other) + 1], _words[OffsetOf(other) + 2]) = (low, high);
            }
        }
    }

    /// <summary>Records that the bucket has reached <paramref name="revision"/>, which is then an upper bound on the revisions of all earlier writes.</summary>
    /// <param name="revision">The revision in a response; at least <see cref="LastRevision"/>.</param>
    /// <param name="isOwn">Whether the revision belongs to a change, so that no earlier write can have it.</param>
    /// <returns>False if an earlier write must have a higher revision.</returns>
    public bool TryAdvance(ulong revision, bool isOwn)
    {
        RaiseTo(revision);
        var highest = isOwn ? revision - 1 : revision;
        for (var key = 0; key < KeyCount; key++)
        {
            if (_words[OffsetOf(key) + 2] > highest)
            {
                _words[OffsetOf(key) + 2] = highest;
                if (_words[OffsetOf(key) + 1] > highest)
                {
                    return false;
                }
            }
        }

        return true;
    }

    private static int OffsetOf(int key) => 1 + (key * WordsPerKey);
}
