using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Http.Multiplexing;

/// <summary>The requests that one multiplexed connection has in progress, and their limits. Safe for concurrent use.</summary>
internal sealed class OpenRequests
{
    // This bounds the frames that wait for authentication, which the budget for bodies does not count yet.
    private const int MaxBytes = 4 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, FrameRequest> _requests = [];
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _bytes;
    private int _count;
    private uint _lastId;
    private bool _isClosed;

    public int Count => Volatile.Read(ref _count);

    /// <summary>The id of the last request that was not refused because of <see cref="TryClose"/>.</summary>
    public uint LastId => Volatile.Read(ref _lastId);

    /// <summary>Completes after <see cref="TryClose"/>, when no request is in progress.</summary>
    public Task Drained => _drained.Task;

    /// <summary>Adds a request. Returns false if it must be declined.</summary>
    /// <exception cref="InvalidDataException">Its id is not above all earlier ones.</exception>
    public bool TryAdd(FrameRequest request)
    {
        var isCarried = request.IsCarried;
        lock (_lock)
        {
            if (_isClosed)
            {
                return false;
            }

            _lastId = request.Id > _lastId ? request.Id : throw new InvalidDataException($"The request id {request.Id} is not above {_lastId}.");
            if (!isCarried || _count == Frame.MaxRequests || _bytes + request.Bytes > MaxBytes)
            {
                return false;
            }

            _requests.Add(request.Id, request);
            (_bytes, _count) = (_bytes + request.Bytes, _count + 1);
            return true;
        }
    }

    public void Remove(FrameRequest request)
    {
        lock (_lock)
        {
            _requests.Remove(request.Id);
            (_bytes, _count) = (_bytes - request.Bytes, _count - 1);
            CompleteIfDrained();
        }
    }

    public void Cancel(uint id)
    {
        lock (_lock)
        {
            _requests.GetValueOrDefault(id)?.Cancel();
        }
    }

    public void CancelAll()
    {
        lock (_lock)
        {
            foreach (var request in _requests.Values)
            {
                request.Cancel();
            }
        }
    }

    /// <summary>Refuses all further requests. Returns false if that was done before.</summary>
    public bool TryClose()
    {
        lock (_lock)
        {
            var wasOpen = !_isClosed;
            _isClosed = true;
            CompleteIfDrained();
            return wasOpen;
        }
    }

    private void CompleteIfDrained()
    {
        if (_isClosed && _count == 0)
        {
            _drained.TrySetResult();
        }
    }
}
