namespace OrleansStore.Cli.Supervision;

/// <summary>The first message to the supervisor: the command, and the times for stopping it.</summary>
/// <param name="Arguments">The program and its arguments.</param>
/// <param name="Environment">The whole environment, as entries of the form <c>NAME=VALUE</c>.</param>
/// <param name="Times">The times between SIGTERM and SIGKILL.</param>
/// <param name="Deadline">The <see cref="MachineClock"/> time at which the command is killed unless the lock is renewed.</param>
internal sealed record CommandLaunch(IReadOnlyList<byte[]> Arguments, IReadOnlyList<byte[]> Environment, StopTimes Times, TimeSpan Deadline)
{
    public static CommandLaunch Read(BinaryReader reader) => new(
        ReadStrings(reader),
        ReadStrings(reader),
        new StopTimes(new TimeSpan(reader.ReadInt64()), new TimeSpan(reader.ReadInt64())),
        new TimeSpan(reader.ReadInt64()));

    public void Write(BinaryWriter writer)
    {
        WriteStrings(writer, Arguments);
        WriteStrings(writer, Environment);
        writer.Write(Times.Grace.Ticks);
        writer.Write(Times.ExpiryGrace.Ticks);
        writer.Write(Deadline.Ticks);
    }

    private static byte[][] ReadStrings(BinaryReader reader) => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => reader.ReadBytes(reader.ReadInt32()))];

    private static void WriteStrings(BinaryWriter writer, IReadOnlyList<byte[]> strings)
    {
        writer.Write(strings.Count);
        foreach (var bytes in strings)
        {
            writer.Write(bytes.Length);
            writer.Write(bytes);
        }
    }
}
