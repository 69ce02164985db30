using System.Text;
using OrleansStore.Cli.Processes;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Unit")]
public sealed class MessageWriterTests
{
    [Fact]
    public async Task Line_IsPassedOnInOnePiece_ByEveryOverloadForText()
    {
        await using var output = new LineRecorder();
        await using var writer = new MessageWriter(output);

        await writer.WriteLineAsync("one");
        await writer.WriteLineAsync("two", CancellationToken.None);
        await writer.WriteLineAsync("three".AsMemory(), CancellationToken.None);

        Assert.Equal(["one", "two", "three"], output.Lines);
    }

    private sealed class LineRecorder : TextWriter
    {
        public List<string?> Lines { get; } = [];

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Assert.Fail("A part of a line was written by itself, so the lines of two threads could mix.");

        public override void WriteLine(string? value) => Lines.Add(value);
    }
}
