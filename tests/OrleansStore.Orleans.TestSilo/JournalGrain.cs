using Orleans.EventSourcing;
using Orleans.Providers;

namespace OrleansStore.Orleans.TestSilo;

/// <summary>A journaled grain whose state is the list of its events.</summary>
[Alias("test.journal")]
public interface IJournalGrain : IGrainWithIntegerKey
{
    /// <summary>Raises and confirms an event.</summary>
    [Alias("raise")]
    Task RaiseAsync(string entry);

    /// <summary>Reads the events from storage again.</summary>
    [Alias("read")]
    Task<string[]> ReadAsync();
}

internal abstract class JournalGrain : JournaledGrain<List<string>, string>, IJournalGrain
{
    public async Task RaiseAsync(string entry)
    {
        RaiseEvent(entry);
        await ConfirmEvents();
    }

    public async Task<string[]> ReadAsync()
    {
        await RefreshNow();
        return [.. State];
    }

    protected override void TransitionState(List<string> state, string @event) => state.Add(@event);
}

[LogConsistencyProvider(ProviderName = "LogStorage")]
internal sealed class LogJournalGrain : JournalGrain;

[LogConsistencyProvider(ProviderName = "StateStorage")]
internal sealed class StateJournalGrain : JournalGrain;
