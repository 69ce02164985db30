using OrleansStore.Service.Availability;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Positions;

/// <summary>A pending position query to another datacenter, which collects the parts of the response. Safe for concurrent use.</summary>
/// <param name="peer">The queried datacenter.</param>
/// <param name="sentAt">The time of the query.</param>
internal sealed class PositionQuery(DatacenterId peer, MonotonicTime sentAt)
{
    private readonly TaskCompletionSource<PositionReport?> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<int, PositionsPart> _parts = [];

    public DatacenterId Peer => peer;

    public MonotonicTime SentAt => sentAt;

    /// <summary>The response; null if none arrived.</summary>
    public Task<PositionReport?> Answer => _answer.Task;

    public void Take(PositionsPart part)
    {
        lock (_parts)
        {
            _parts[part.Part] = part;
            if (part.Parts == 0)
            {
                End();
            }
            else if (_parts.Count == part.Parts)
            {
                _answer.TrySetResult(new PositionReport(part.IsJoining, _parts.Values.SelectMany(static each => each.Positions)) { Epoch = part.Epoch });
            }
        }
    }

    /// <summary>Completes the query without a response.</summary>
    public void End() => _answer.TrySetResult(null);
}
