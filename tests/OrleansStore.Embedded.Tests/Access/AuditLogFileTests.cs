using System.Runtime.Versioning;
using System.Text.Json;
using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Integration")]
public sealed class AuditLogFileTests : IDisposable
{
    private static readonly AuditEvent Refusal = new(AuditEventKind.Refused, "dc1", "read", "app") { Error = ErrorCode.AccessStale };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("audit");
    private readonly RecordingLogger _logger = new();
    private readonly SkippingClock _clock = new();

    private string FilePath => Path.Combine(_folder.FullName, "audit.log");

    public void Dispose() => _folder.Delete(recursive: true);

    [LinuxFact, SupportedOSPlatform("linux")]
    public void Stop_WritesTheSums_ToAFileThatOnlyItsOwnerReads()
    {
        using (var log = Open())
        {
            Repeat(5, () => log.Write(Refusal));
        }

        Assert.Equal(["refused access-stale 1", "refused access-stale 4"], Read("kind", "error", "count"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
    }

    [Fact]
    public async Task Sums_AreWrittenAtTheEndOfTheirPeriod()
    {
        using var log = Open();
        Repeat(3, () => log.Write(Refusal));
        _clock.Skip(AuditLogFile.Period);
        log.Write(Change("next"));

        await AwaitTextAsync("\"count\":2");
    }

    [LinuxTheory]
    [InlineData("rename")]
    [InlineData("truncate")]
    [InlineData("delete")]
    public async Task Rotation_NeedsNoSignal(string method)
    {
        var log = Open();
        log.Write(Change("before"));
        await AwaitTextAsync("before");

        Action rotate = method switch
        {
            "rename" => () => File.Move(FilePath, FilePath + ".1"),
            "truncate" => () => File.WriteAllBytes(FilePath, []),
            _ => () => File.Delete(FilePath),
        };
        rotate();
        log.Write(Change("after"));
        log.Dispose();

        Assert.Equal(["after"], Read("detail"));
    }

    [Fact]
    public void SeveralDatacenters_ShareAFile_AfterAnIncompleteLine()
    {
        File.WriteAllText(FilePath, "{\"time\":");
        Parallel.For(0, 3, _ =>
        {
            using var log = Open();
            Repeat(300, () => log.Write(Change(new string('x', 2000))));
        });

        var lines = File.ReadAllLines(FilePath);
        Assert.Equal("{\"time\":", lines[0]);
        Assert.Equal(900, lines.Skip(1).Sum(static line => JsonSerializer.Deserialize<JsonElement>(line).GetProperty("count").GetInt32()));
    }

    [FullDeviceFact]
    public async Task FullDisk_DelaysChanges_AndCountsTheRest()
    {
        File.CreateSymbolicLink(FilePath, "/dev/full");
        var log = Open();
        log.Write(Change("first"));
        log.Write(Refusal);
        await Eventually.HoldsAsync(() => log.Dropped == 1 && _logger.Lines.Length > 0, () => "a dropped event");
        Assert.Contains("cannot be written", log.Warning, StringComparison.Ordinal);

        File.Delete(FilePath);
        log.Write(Change("second"));
        await Eventually.HoldsAsync(() => log.Warning is null, () => log.Warning!);
        log.Dispose();

        Assert.Equal(["dropped  1", "change first 1", "change second 1"], Read("kind", "detail", "count"));
        Assert.Equal([6510, 6511], _logger.Lines.Select(static line => line.Id));
    }

    [Fact]
    public void MissingFolder_IsReportedAtTheStart()
    {
        var path = Path.Combine(_folder.FullName, "missing", "audit.log");

        Assert.Contains(path, Assert.Throws<ArgumentException>(() => AuditLogFile.RequireUsable(path, _logger)).Message, StringComparison.Ordinal);
    }

    private static AuditEvent Change(string detail) => new(AuditEventKind.Change, "dc1", "put-user", "root") { Detail = detail };

    private static void Repeat(int times, Action action)
    {
        for (var i = 0; i < times; i++)
        {
            action();
        }
    }

    private AuditLogFile Open() => new(FilePath, "dc1", _clock, _logger);

    private Task AwaitTextAsync(string text) => Eventually.HoldsAsync(
        () => File.Exists(FilePath) && ReadShared().Contains(text, StringComparison.Ordinal), () => $"the audit log has {text}");

    private string ReadShared()
    {
        using var reader = new StreamReader(new FileStream(FilePath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }

    private IEnumerable<string> Read(params string[] fields) => File.ReadAllLines(FilePath).Select(static line => JsonSerializer.Deserialize<JsonElement>(line))
        .Select(line => string.Join(' ', fields.Select(field => line.TryGetProperty(field, out var value) ? value.ToString() : "")));
}
