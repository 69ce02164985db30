using System.Globalization;
using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Embedded.Tests.Jobs;

/// <summary>The times of schedules, when clocks change and zones get other rules.</summary>
[Trait("Category", "Simulation")]
public sealed class ScheduleRuleTests
{
    // Each instant is compared with a walk over all minutes. The changes include a negative saving, one of half an hour, and one at midnight.
    [Theory]
    [InlineData("Europe/Dublin", "2025-10-26T01:00Z")]
    [InlineData("Europe/Dublin", "2025-03-30T01:00Z")]
    [InlineData("Africa/Casablanca", "2024-03-10T02:00Z")]
    [InlineData("America/New_York", "2021-11-07T06:00Z")]
    [InlineData("America/Santiago", "2024-09-08T04:00Z")]
    [InlineData("Australia/Lord_Howe", "2024-04-06T15:00Z")]
    public void Cron_FiresAtEachTimeOnce_OrKeepsItsPace(string name, string change)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById(name);
        var middle = DateTimeOffset.Parse(change, CultureInfo.InvariantCulture).UtcDateTime;
        Assert.NotEqual(zone.GetUtcOffset(middle.AddHours(-2)), zone.GetUtcOffset(middle.AddHours(2)));
        var random = new SplitMix64(1);
        for (var round = 0; round < 200; round++)
        {
            var (minute, hour, keepsPace) = (random.Next(60), random.Next(4), random.Next(2) == 0);
            var after = middle.AddMinutes(random.Next(300) - 150);
            var times = CronSyntax.Parse($"{minute} {(keepsPace ? $"{hour}-{hour + 1}" : hour)} * * *", zone);

            Assert.Equal(Walk(after), times.After(after)!.Value.Instant);

            DateTime Walk(DateTime from)
            {
                var shown = middle.AddHours(-6) + zone.GetUtcOffset(middle.AddHours(-6));
                for (var instant = middle.AddHours(-6); ; instant = instant.AddMinutes(1))
                {
                    var local = instant + zone.GetUtcOffset(instant);
                    var fires = keepsPace && Matches(local);
                    for (; shown < local; fires |= Matches(shown))
                    {
                        shown = shown.AddMinutes(1);
                    }

                    if (fires && instant > from)
                    {
                        return instant;
                    }
                }
            }

            bool Matches(DateTime local) => local.Minute == minute && (local.Hour == hour || (keepsPace && local.Hour == hour + 1));
        }
    }

    [Fact]
    public void NewRulesOfAZone_MoveTheStoredTime_SoADayGetsOneJob()
    {
        // Almaty was six hours ahead of UTC when this time was computed, and is five hours ahead now.
        var stored = new ScheduleEntry("a", JsonElement.Parse("1"), At("2024-03-05T01:00Z"), "0 7 * * *", "Asia/Almaty", Local: "2024-03-05T07:00:00");

        var times = ScheduleTimes.OfStored(stored, new TimeZones(static () => default), out _)!;

        Assert.Equal((At("2024-03-05T02:00Z"), At("2024-03-06T02:00Z")), (times.Due, times.After(times.Due)!.Next));
        Assert.Equal(times.Due, times.Replace(stored, At("2024-03-05T03:00Z")).Next);
    }

    [Fact]
    public void UpdatedZoneFiles_AreReadAgain()
    {
        var now = new MonotonicTime(1);
        var zones = new TimeZones(() => now);
        var first = zones.Find("Asia/Almaty");

        now += TimeSpan.FromSeconds(6);

        Assert.NotSame(first, zones.Find("Asia/Almaty"));
    }

    [Fact]
    public void MissingZone_IsNamedByTheListAndTheStatus()
    {
        using var scene = new QueueScene(new());
        var schedule = KeyspaceCalls.PutOf(
            $"{QueueScene.Name}/@queue/schedules/a", """{"id":"a","value":1,"next":"2000-01-01T00:00:00Z","cron":"* * * * *","zone":"Mars/Gale"}""");
        scene.Store.Execute(1, new CommitRequest(Transaction.Of(schedule), default));

        Assert.Empty(scene.Claim(through: 2));

        scene.Store.World.RunFor(TimeSpan.FromSeconds(1));
        var warning = Assert.Single(scene.Store[2].Store.Readiness.Reasons, static reason => reason.Code == ReadinessCodes.ZoneMissing);
        Assert.Contains("Mars/Gale", warning.Text, StringComparison.Ordinal);
        Assert.Contains("time zone Mars/Gale", Assert.Single(scene.Call<SchedulesAnswer>(QueueAction.ListSchedules).Items).Error, StringComparison.Ordinal);
    }

    private static WallTime At(string time) => QueueKeys.ToWall(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture));
}
