namespace OrleansStore;

/// <summary>
/// Issues the sequence numbers of a session and tracks up to which number all requests have completed (Raft thesis, section 6.3). Not thread-safe.
/// </summary>
/// <param name="size">How far issued numbers may run ahead of the completed ones; at least 1.</param>
public sealed class SequenceWindow(int size)
{
    private const int WordBits = 64;

    // A circular bitmap of the completed numbers above AnsweredUpTo. It is at least as large as the window.
    private readonly ulong[] _answered = new ulong[(size + WordBits - 1) / WordBits];

    /// <summary>The last number handed out; 0 for none.</summary>
    public ulong Last { get; private set; }

    /// <summary>Every number up to here is answered; 0 for none.</summary>
    public ulong AnsweredUpTo { get; private set; }

    /// <summary>Whether another number may be handed out.</summary>
    public bool HasRoom => Last - AnsweredUpTo < (ulong)size;

    /// <summary>Issues the next number. <c>HasRoom</c> must be true.</summary>
    public ulong Take() => ++Last;

    /// <summary>Marks a number as completed, so its request is not sent again. Call this once for each number.</summary>
    /// <param name="sequence">A number that was handed out.</param>
    public void Answer(ulong sequence)
    {
        Slot(sequence) |= Bit(sequence);
        while ((Slot(AnsweredUpTo + 1) & Bit(AnsweredUpTo + 1)) != 0)
        {
            AnsweredUpTo++;
            Slot(AnsweredUpTo) &= ~Bit(AnsweredUpTo);
        }
    }

    private ref ulong Slot(ulong sequence) => ref _answered[sequence / WordBits % (ulong)_answered.Length];

    private static ulong Bit(ulong sequence) => 1UL << (int)(sequence % WordBits);
}
