using System.Text;

namespace OrleansStore.Cli.Processes;

/// <summary>Writes messages, and drops those that cannot be written. A closed terminal or a full disk must not end the process.</summary>
/// <remarks>This file is also compiled into the server.</remarks>
/// <param name="output">The destination. If it is safe for concurrent use, so is this writer.</param>
internal sealed class MessageWriter(TextWriter output) : TextWriter
{
    public override Encoding Encoding => output.Encoding;

    public static TextWriter ForStandardOutput() => StandardDescriptors.IsInherited(StandardDescriptors.Output) ? new MessageWriter(Console.Out) : Null;

    public static TextWriter ForStandardError() => StandardDescriptors.IsInherited(StandardDescriptors.Error) ? new MessageWriter(Console.Error) : Null;

    public override void Write(char value) => Try(() => output.Write(value));

    public override void Write(char[] buffer, int index, int count) => Try(() => output.Write(buffer, index, count));

    public override void Write(string? value) => Try(() => output.Write(value));

    public override void WriteLine(string? value) => Try(() => output.WriteLine(value));

    // The overloads with a cancellation token end here. A line must be one write, or those of two threads could mix.
    public override void WriteLine(ReadOnlySpan<char> buffer) => WriteLine(buffer.ToString());

    public override void Flush() => Try(output.Flush);

    private static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // There is no other place to report this. The runtime maps EBADF and EFBIG to the last two exceptions.
        }
    }
}
