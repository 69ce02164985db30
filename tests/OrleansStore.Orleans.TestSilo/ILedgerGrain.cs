namespace OrleansStore.Orleans.TestSilo;

/// <summary>A grain with a list of entries and a reminder.</summary>
[Alias("test.ledger")]
public interface ILedgerGrain : IGrainWithStringKey
{
    /// <summary>Adds an entry and writes the state. Returns the id of the process that did so.</summary>
    [Alias("append")]
    Task<int> AppendAsync(string entry);

    /// <summary>Reads the state from storage again, and returns its entries and the number of reminder ticks.</summary>
    [Alias("read")]
    Task<(string[] Entries, int Ticks)> ReadAsync();

    /// <summary>Starts a reminder that ticks every second.</summary>
    [Alias("remind")]
    Task StartReminderAsync();

    /// <summary>Removes the reminder.</summary>
    [Alias("forget")]
    Task StopReminderAsync();
}
