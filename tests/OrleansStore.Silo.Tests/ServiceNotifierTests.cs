using System.Threading.Channels;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Silo.Hosting;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class ServiceNotifierTests : ISystemdNotifier
{
    private readonly Channel<string> _messages = Channel.CreateUnbounded<string>();
    private readonly FakeTimeProvider _time = new();

    public bool IsEnabled => true;

    void ISystemdNotifier.Notify(ServiceState state) => _messages.Writer.TryWrite(state.ToString());

    // Otherwise, a tool that starts the machines of a new store one after another would wait for the first one forever.
    [Fact]
    public async Task Start_Completes_EvenIfTheOtherDatacentersAreMissing()
    {
        var (stopping, began) = (new TaskCompletionSource(), _time.GetTimestamp());
        string? obstacle = "Waiting for\ndc2.";
        var running = new ServiceNotifier(this, () => Volatile.Read(ref obstacle), NullLogger.Instance, _time).RunAsync(stopping.Task);

        Assert.Equal("STATUS=not ready: Waiting for dc2.", await NextAsync());
        Assert.Equal("READY=1\nSTATUS=not ready: Waiting for dc2.", await NextAsync());
        Assert.True(_time.GetElapsedTime(began) >= ServiceNotifier.MaxStartWait);

        Volatile.Write(ref obstacle, null);
        Assert.Equal("STATUS=ready", await NextAsync());

        stopping.SetResult();
        await running;
        Assert.Equal("STOPPING=1\nSTATUS=stopping", await NextAsync());
    }

    private async Task<string> NextAsync()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        string? message;
        while (!_messages.Reader.TryRead(out message))
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(1, deadline.Token);
        }

        return message;
    }
}
