using System.Text;
using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The sums of the audit log and of the access status.</summary>
[Trait("Category", "Unit")]
public sealed class AuditSumTests
{
    [Fact]
    public void FloodOfRefusals_IsBounded_CountedExactly_AndDisplacesNothing()
    {
        var queue = new AuditQueue();
        for (var i = 0; i < 20_000; i++)
        {
            queue.Add(AuditEntry.Of(Event(AuditEventKind.Refused, $"user{i % 1000}", $"key{i % 7}")), default);
        }

        Assert.True(queue.Add(AuditEntry.Of(Event(AuditEventKind.RootUse, "root", "a")), default));
        Assert.True(queue.Add(AuditEntry.Of(Event(AuditEventKind.Change, "root", "a")), default));
        Assert.True(queue.Add(AuditEntry.Of(Event(AuditEventKind.Change, "root", "a")), default));
        queue.EndPeriod();

        var lines = Drain(queue);
        Assert.InRange(lines.Count, AuditQueue.MaxDistinct, (2 * AuditQueue.MaxDistinct) + AuditQueue.MaxMerged + 4);
        Assert.Equal(20_000, lines.Where(static line => line.Entry.Kind == "refused").Sum(static line => line.Count));
        Assert.Equal([1L, 1L], lines.Where(static line => line.Entry.IsChange).Select(static line => line.Count));
        Assert.Equal(0, queue.Dropped);
    }

    [Fact]
    public void Changes_WaitForAFailedFile_UpToTheirLimit()
    {
        var queue = new AuditQueue();
        queue.Add(AuditEntry.Of(Event(AuditEventKind.Refused, "app", "a")), default);
        var change = AuditEntry.Of(Event(AuditEventKind.Change, "root", "a"));
        for (var i = 0; i < AuditQueue.MaxChanges + 2; i++)
        {
            queue.Add(change, default);
        }

        queue.Drop(keepsChanges: true);

        Assert.Equal((3L, AuditQueue.MaxChanges), (queue.Dropped, Drain(queue).Count));
        Assert.True(queue.Add(change, default));
    }

    [Fact]
    public void Summary_ShowsTheCommonPrefix_ByUserAndFirstSegment()
    {
        var summary = new RefusalSummary(TimeProvider.System);
        foreach (var key in (string[])["app/orders/1", "app/orders/2", "app/orders/31", "/pods/a", "/pods/b", "/jobs/a"])
        {
            summary.Add(Event(AuditEventKind.WouldRefuse, "bob", key));
        }

        summary.Add(Event(AuditEventKind.WouldRefuse, "eve", "app/x"));

        Assert.Equal(
            ["bob app/orders/ 3", "bob /pods/ 2", "bob /jobs/a 1", "eve app/x 1"],
            summary.Read(resets: true).Groups.Select(static group => $"{group.User} {group.Prefix} {group.Count}"));
        Assert.Empty(summary.Read(resets: false).Groups);
    }

    [Fact]
    public void Summary_IsBounded_AndManyPrefixesHideNoUser()
    {
        var summary = new RefusalSummary(TimeProvider.System);
        for (var i = 0; i < 4000; i++)
        {
            summary.Add(Event(AuditEventKind.WouldRefuse, i < 2000 ? "noisy" : $"user{i}", $"{i}/a"));
        }

        var report = summary.Read(resets: false);

        Assert.Equal(RefusalSummary.MaxGroups + RefusalSummary.MaxCoarseGroups, report.Groups.Length);
        Assert.Contains(report.Groups, static group => group.User == "user2000");
        Assert.Equal(4000, report.Groups.Sum(static group => group.Count) + report.Omitted);
    }

    private static AuditEvent Event(AuditEventKind kind, string user, string key) =>
        new(kind, "dc1", "read", user) { Right = "read", Keyspace = "default", Key = Encoding.UTF8.GetBytes(key) };

    private static List<AuditLine> Drain(AuditQueue queue)
    {
        List<AuditLine> lines = [];
        for (; queue.First is { } line; queue.RemoveFirst())
        {
            lines.Add(line);
        }

        return lines;
    }
}
