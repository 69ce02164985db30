namespace OrleansStore.Orleans.TestSilo;

/// <summary>Keeps its entries and its tick count in two states of the default storage provider.</summary>
public sealed class LedgerGrain(
    [PersistentState("entries")] IPersistentState<List<string>> entries,
    [PersistentState("ticks")] IPersistentState<int> ticks) : Grain, ILedgerGrain, IRemindable
{
    private const string Reminder = "tick";

    /// <inheritdoc/>
    public async Task<int> AppendAsync(string entry)
    {
        entries.State.Add(entry);
        await entries.WriteStateAsync();
        return Environment.ProcessId;
    }

    /// <inheritdoc/>
    public async Task<(string[] Entries, int Ticks)> ReadAsync()
    {
        await entries.ReadStateAsync();
        await ticks.ReadStateAsync();
        return ([.. entries.State], ticks.State);
    }

    /// <inheritdoc/>
    public Task StartReminderAsync() => this.RegisterOrUpdateReminder(Reminder, TimeSpan.Zero, TimeSpan.FromSeconds(1));

    /// <inheritdoc/>
    public async Task StopReminderAsync() => await this.UnregisterReminder((await this.GetReminders()).Single());

    /// <inheritdoc/>
    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        ticks.State++;
        return ticks.WriteStateAsync();
    }
}
