using System.Diagnostics;

namespace OrleansStore.Client;

/// <summary>The deadline that all rounds of a read-modify-write loop share. The time starts at construction.</summary>
/// <param name="timeout">How long all rounds may take; null for no bound.</param>
/// <param name="message">The message of the exception that is thrown if the deadline passes between two rounds.</param>
internal sealed class RoundsDeadline(TimeSpan? timeout, string message)
{
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Returns the remaining time; null if there is no deadline.</summary>
    /// <exception cref="StoreException">The deadline has passed.</exception>
    public TimeSpan? Remaining()
    {
        if (timeout is not { } whole)
        {
            return null;
        }

        var left = whole - Stopwatch.GetElapsedTime(_started);
        return left >= TimeSpan.FromMilliseconds(1) ? left : throw new StoreException(ErrorCode.Unavailable, message, isTransient: true);
    }
}
