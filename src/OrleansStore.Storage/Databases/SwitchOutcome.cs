namespace OrleansStore.Storage.Databases;

/// <summary>The outcome of making a staged snapshot the newest one.</summary>
internal enum SwitchOutcome
{
    /// <summary>It is the newest one.</summary>
    Switched = 1,

    /// <summary>The newest snapshot already covers at least as much of the log. Nothing changed.</summary>
    Overtaken = 2,

    /// <summary>A newer writer was opened, or the staged rows are gone; nothing changed.</summary>
    Fenced = 3,
}
