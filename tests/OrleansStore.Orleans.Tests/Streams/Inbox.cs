using System.Collections.Concurrent;
using Orleans.Streams;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>An observer that records what it receives.</summary>
internal sealed class Inbox<T> : IAsyncObserver<T>
{
    private readonly ConcurrentQueue<(T Item, StreamSequenceToken Token)> _events = new();

    /// <summary>Runs before an event is recorded.</summary>
    public Func<T, Task> OnEvent { get; init; } = _ => Task.CompletedTask;

    public ConcurrentQueue<Exception> Errors { get; } = new();

    /// <summary>The first deliveries. An event that was stored twice has two tokens, and so appears twice.</summary>
    public List<(T Item, StreamSequenceToken Token)> Events => [.. _events.DistinctBy(each => each.Token)];

    public async Task OnNextAsync(T item, StreamSequenceToken? token = null)
    {
        await OnEvent(item);
        _events.Enqueue((item, token!));
    }

    public Task OnErrorAsync(Exception ex)
    {
        Errors.Enqueue(ex);
        return Task.CompletedTask;
    }

    public async Task ExpectAsync(params IEnumerable<T> items)
    {
        var expected = items.ToList();
        await Until.TrueAsync("the last event has arrived", () => _events.Any(each => Equals(each.Item, expected[^1])));
        Assert.Equal(expected, Events.Select(each => each.Item));
    }
}
