namespace OrleansStore.Cli.Supervision;

/// <summary>A command and the processes that it has started, as far as the operating system can track them.</summary>
internal interface ICommandProcesses
{
    /// <summary>The exit code of the command, which is 128 + n if signal n ended it. Null while it runs.</summary>
    int? ExitCode { get; }

    /// <summary>Whether the command or one of its descendants still exists.</summary>
    bool IsAnyAlive { get; }

    /// <summary>Starts the command.</summary>
    /// <param name="launch">The command.</param>
    /// <param name="onChange">Called on another thread when <see cref="ExitCode"/> or <see cref="IsAnyAlive"/> may have changed.</param>
    /// <returns>The process id of the command, negated if the command leads a process group.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">The program was not found or cannot be executed.</exception>
    int Start(CommandLaunch launch, Action onChange);

    /// <summary>Asks all processes to stop.</summary>
    void Terminate();

    /// <summary>Kills all processes. A process that is forking can be missed, so the caller repeats this until none is alive.</summary>
    void Kill();
}
