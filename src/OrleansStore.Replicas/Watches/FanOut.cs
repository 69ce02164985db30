namespace OrleansStore.Service.Watches;

/// <summary>Wakes the many watches of one change in rounds, and rests after each round. Safe for concurrent use.</summary>
/// <remarks>
/// Hundreds of woken watches take all processors, so writes would proceed only between two rounds, and every watch would wake for every event. During the
/// rest, several writes complete, and each watch then sends their events together. A change that follows a quiet period is not delayed.
/// </remarks>
internal sealed class FanOut(TimeProvider time)
{
    /// <summary>The number of watches that are woken together. Other work of the process runs between these steps.</summary>
    public const int Step = 16;

    /// <summary>A rest lasts as long as the round before it, up to this time.</summary>
    public static readonly TimeSpan MaxRest = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private List<Watch> _waiting = [];
    private bool _isRunning;

    public void Add(Watch watch)
    {
        lock (_gate)
        {
            _waiting.Add(watch);
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        // The task does not fault, and ends when no watch waits.
        _ = RunAsync();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        while (TakeRound() is [_, ..] round)
        {
            var began = time.GetTimestamp();
            foreach (var step in round.Chunk(Step))
            {
                Array.ForEach(step, static watch => watch.WakeFromFanOut());
                await Task.Yield();
            }

            var took = time.GetElapsedTime(began);
            await Task.Delay(took < MaxRest ? took : MaxRest, time);
        }
    }

    private List<Watch> TakeRound()
    {
        lock (_gate)
        {
            var round = _waiting;
            (_waiting, _isRunning) = ([], round.Count > 0);
            return round;
        }
    }
}
