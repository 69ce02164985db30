namespace OrleansStore.Cli.Supervision;

/// <summary>A message from <c>ostore</c> to the supervisor of a running command. It is one byte on the pipe.</summary>
internal enum SupervisorRequest : byte
{
    /// <summary>The lock was renewed. The new deadline follows, in ticks of <see cref="MachineClock"/>.</summary>
    Renew = 1,

    /// <summary>Stop the command. The lock is still held.</summary>
    Stop = 2,

    /// <summary>The lock is lost.</summary>
    LockLost = 3,
}
