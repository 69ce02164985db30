using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Mirror;

/// <summary>An <c>ostore mirror</c> that follows its source in the background.</summary>
internal sealed class RunningMirror : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly IStore _target;

    public RunningMirror(Ostore ostore, IStore target, params string[] arguments) =>
        (_target, Result) = (target, ostore.RunAsync([], _stop.Token, arguments));

    public Task<CliResult> Result { get; }

    /// <summary>Waits until the target has a value, or lacks the key if the value is null.</summary>
    public Task CopiesAsync(string key, string? value) => Until.TrueAsync($"{key} is {value ?? "missing"}", async () =>
    {
        Assert.False(Result.IsCompleted, Result.IsCompleted ? (await Result).Errors : null);
        try
        {
            return await _target.GetTextAsync(key) == value;
        }
        catch (StoreException e) when (e.Code == ErrorCode.KeyspaceNotFound)
        {
            return false;
        }
    });

    public async Task<CliResult> StopAsync()
    {
        await _stop.CancelAsync();
        return await Result;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }
}
