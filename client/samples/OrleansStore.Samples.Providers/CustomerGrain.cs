namespace OrleansStore.Samples.Providers;

/// <summary>An ordinary grain with state and a reminder. It does not depend on the providers that store them.</summary>
public sealed class CustomerGrain([PersistentState("visits")] IPersistentState<int> visits) : Grain, ICustomerGrain, IRemindable
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    /// <inheritdoc/>
    public async Task<int> VisitAsync()
    {
        await this.RegisterOrUpdateReminder("forget", Retention, Retention);
        visits.State++;
        await visits.WriteStateAsync();
        return visits.State;
    }

    /// <inheritdoc/>
    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        await visits.ClearStateAsync();
        if (await this.GetReminder(reminderName) is { } reminder)
        {
            await this.UnregisterReminder(reminder);
        }
    }
}
