using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Contract;

namespace OrleansStore.Http.Tests.Files;

/// <summary>The client writes these forms and the server reads them, or the reverse.</summary>
[Trait("Category", "Property")]
public sealed class FileTextTests
{
    private static readonly string[] Pieces = ["a", "/", "/../", "%", "&", "=", "+", " ", "?", "#", "\r\n", "ä", "😀", "\"", "meta."];

    private readonly Random _random = new(29);

    [Fact]
    public void PathsAndMetadata_SurviveTheirTextForms()
    {
        for (var i = 0; i < 500; i++)
        {
            var path = NextText();
            var metadata = Enumerable.Range(0, _random.Next(4)).ToDictionary(static n => $"n&{n}", _ => NextText());

            Assert.Equal(path, FileText.ParsePath(FileText.Encode(path)));
            Assert.Equal(metadata, FileText.ParseMetadata($"ttl=1s&{FileText.FormatMetadata(metadata, "meta.")}", "meta."));
        }
    }

    [Fact]
    public void StepsOnFiles_SurviveTheirJson()
    {
        for (var i = 0; i < 500; i++)
        {
            var parts = Enumerable.Range(1, _random.Next(3)).Select(number => (number, NextChecksum())).ToImmutableArray();
            Expiry[] expiries = [Expiry.Never, Expiry.Permanent, Expiry.After(TimeSpan.FromMilliseconds(_random.Next(1, int.MaxValue)))];
            var commit = new FileStep.Commit(
                $"{i + 1:x32}", i % 2 == 0 ? parts : null, NextChecksum(), expiries[i % 3], i % 5 == 0 ? new LeaseId((UInt128)(i + 1)) : null);
            FileStep[] others = [new FileStep.Move($"1{NextText()}", $"2{NextText()}"), new FileStep.Delete($"3{NextText()}")];
            var guard = Guard.NotExists(FileLimits.KeyOf(NextText()));
            var written = new Transaction([guard], [commit.ToOperation(), .. others.Select(FileStepOperations.ToOperation)]);

            var json = TransactionWriter.Write(written, static bytes => new ArrayBufferWriter<byte>(bytes));
            var read = new TransactionReader(1, ValueText.ParseKey, ValueText.ParseTimeToLive).Read(json.WrittenSpan).Transaction;

            var readCommit = Assert.IsType<FileStep.Commit>(read.Operations[0].ToStep());
            Assert.Equal(commit with { Parts = null }, readCommit with { Parts = null });
            Assert.Equal(commit.Parts?.ToArray(), readCommit.Parts?.ToArray());
            Assert.Equal(others, read.Operations.Skip(1).Select(FileStepOperations.ToStep));
            Assert.Equal((guard.Kind, guard.Key), (read.Guards[0].Kind, read.Guards[0].Key));
        }
    }

    private string NextText() => string.Concat(_random.GetItems(Pieces, _random.Next(1, 8)));

    private uint? NextChecksum() => _random.Next(3) switch { 0 => null, 1 => 0, _ => (uint)_random.NextInt64(1L << 32) };
}
