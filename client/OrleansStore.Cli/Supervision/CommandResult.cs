namespace OrleansStore.Cli.Supervision;

/// <summary>The last message of the supervisor, sent when no process of the command is left.</summary>
/// <param name="ExitCode">The exit code of the command, as a shell would report it.</param>
/// <param name="Cause">The reason why processes were stopped.</param>
/// <param name="KilledAfter">The time from SIGTERM to SIGKILL, or null if SIGKILL was not needed.</param>
/// <param name="StartError">The reason why the command could not be started, or null if it was started.</param>
internal sealed record CommandResult(int ExitCode, StopCause Cause = StopCause.None, TimeSpan? KilledAfter = null, string? StartError = null)
{
    public static CommandResult Read(BinaryReader reader) => new(
        reader.ReadInt32(),
        (StopCause)reader.ReadInt32(),
        reader.ReadInt64() is >= 0 and var ticks ? new TimeSpan(ticks) : null,
        reader.ReadString() is { Length: > 0 } error ? error : null);

    public void Write(BinaryWriter writer)
    {
        writer.Write(ExitCode);
        writer.Write((int)Cause);
        writer.Write(KilledAfter?.Ticks ?? -1);
        writer.Write(StartError ?? "");
    }
}
