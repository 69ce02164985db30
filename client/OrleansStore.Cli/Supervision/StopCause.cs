namespace OrleansStore.Cli.Supervision;

/// <summary>The reason why the supervisor stopped processes.</summary>
internal enum StopCause
{
    /// <summary>All processes exited by themselves.</summary>
    None = 0,

    /// <summary><c>ostore</c> received a signal to stop.</summary>
    Requested = 1,

    /// <summary>The lock was lost, or was about to expire.</summary>
    LockLost = 2,

    /// <summary>The command exited and left processes running.</summary>
    BackgroundProcesses = 3,
}
