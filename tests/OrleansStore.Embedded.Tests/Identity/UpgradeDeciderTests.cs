using System.Collections.Immutable;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Embedded.Tests.Identity;

public sealed class UpgradeDeciderTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly ProgramRelease Program = new(3, 2, "0.2.0");

    [Fact, Trait("Category", "Unit")]
    public void OwnFloor_Rises_WhenAllHaveKnownTheLevelForADay()
    {
        ImmutableArray<PeerRelease?> peers = [new PeerRelease(2, 1, 1, 2, "0.2.0"), new PeerRelease(2, 1, 1, 2, "0.2.0")];
        var (floors, rise) = Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.None, peers, Start);
        Assert.Equal((MinimumFeatureLevels.Initial, (ushort)2), (floors, rise.Level));
        Assert.Equal(rise, Decide(floors, rise, peers, Start + TimeSpan.FromHours(24)).Rise);

        (floors, rise) = Decide(floors, rise, peers, Start + TimeSpan.FromHours(24.4));
        Assert.Equal((new MinimumFeatureLevels(2, 1, "0.2.0"), ScheduledUpgrade.None), (floors, rise));
        Assert.Equal(2, Decide(floors, rise, [.. peers.Select(peer => peer! with { Floor = 2 })], Start).Floors.Store);
    }

    [Fact, Trait("Category", "Unit")]
    public void NewStore_OfTwoReleases_RisesToTheirCommonLevelAtOnce()
    {
        ImmutableArray<PeerRelease?> peers = [new PeerRelease(2, 1, 1, 2, "0.2.0")];
        var (floors, rise) = Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.WithoutWait(3, Start), peers, Start);

        Assert.Equal(2, Decide(floors, rise, peers, Start).Floors.Own);
    }

    [Fact, Trait("Category", "Unit")]
    public void Wait_BeginsAnew_WhenTheReleaseBeforeComesBack()
    {
        ImmutableArray<PeerRelease?> peers = [new PeerRelease(2, 1, 1, 2, "0.2.0")];
        var (floors, rise) = Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.None, peers, Start);
        (floors, rise) = Decide(floors, rise, [new PeerRelease(1, 1, 1, 2, string.Empty)], Start + TimeSpan.FromHours(20));
        Assert.Equal(ScheduledUpgrade.None, rise);
        (floors, rise) = Decide(floors, rise, peers, Start + TimeSpan.FromHours(21));
        Assert.Equal(1, Decide(floors, rise, peers, Start + TimeSpan.FromHours(40)).Floors.Own);
        Assert.Equal(2, Decide(floors, rise, peers, Start + TimeSpan.FromHours(46)).Floors.Own);

        // The datacenter that went back does not know how long it was away; the others do.
        Assert.Equal(1, Decide(floors, rise, [peers[0]! with { Due = 0 }], Start + TimeSpan.FromHours(46)).Floors.Own);
    }

    [Fact, Trait("Category", "Unit")]
    public void Wait_GoesOn_ButNothingRises_WhileADatacenterIsAway()
    {
        var rise = ScheduledUpgrade.Begin(2, Start);
        Assert.Equal((MinimumFeatureLevels.Initial, rise), Decide(MinimumFeatureLevels.Initial, rise, [null], Start + TimeSpan.FromHours(48)));
        Assert.Equal(MinimumFeatureLevels.Initial, Decide(MinimumFeatureLevels.Initial, rise, [null], Start, isAskedFor: true).Floors);
        Assert.Equal(
            MinimumFeatureLevels.Initial, Decide(MinimumFeatureLevels.Initial, rise, [new PeerRelease(0, 1, 1, 2, "0.2.0")], Start, isAskedFor: true).Floors);
        Assert.Equal(2, Decide(MinimumFeatureLevels.Initial, rise, [new PeerRelease(2, 1, 1, 2, "0.2.0")], Start, isAskedFor: true).Floors.Own);
    }

    [Fact, Trait("Category", "Unit")]
    public void Floors_Follow_WhereAnotherDatacenterIsAhead()
    {
        Assert.Equal((ushort)2, Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.None, [new PeerRelease(2, 2, 1, 2, "0.2.0")], Start).Floors.Own);

        // Known of all: also while one is away.
        Assert.Equal(new MinimumFeatureLevels(2, 2, "0.2.0"),
            Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.None, [new PeerRelease(2, 2, 2, 2, "0.2.0"), null], Start).Floors);

        // What this program does not know it does not claim.
        Assert.Equal(MinimumFeatureLevels.Initial,
            Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.None, [new PeerRelease(3, 3, 3, 2, "0.3.0"), null], Start).Floors);
    }

    [Theory, Trait("Category", "Unit")]
    [InlineData(-23.9, false)]
    [InlineData(-0.2, false)]
    [InlineData(0, false)]
    [InlineData(24, false)]
    [InlineData(24.4, true)]
    [InlineData(24 * 27, true)]
    public void Rise_IsOver_AfterADay(double hours, bool isOver) =>
        Assert.Equal(isOver, ScheduledUpgrade.Begin(2, Start).IsOver(Start + TimeSpan.FromHours(hours)));

    [Fact, Trait("Category", "Unit")]
    public void Wait_BeginsAnew_WhereTheClockWasPutBack()
    {
        var back = Start - TimeSpan.FromHours(1);
        var (floors, rise) = Decide(MinimumFeatureLevels.Initial, ScheduledUpgrade.Begin(2, Start), [new PeerRelease(2, 1, 1, 2, "0.2.0")], back);
        Assert.Equal((MinimumFeatureLevels.Initial, ScheduledUpgrade.Begin(2, back)), (floors, rise));
    }

    [Fact, Trait("Category", "Unit")]
    public void EveryLevel_CanBeScheduled_InFifteenBits() => Assert.All([FeatureLevels.Oldest, FeatureLevels.Supported], static (ushort level) =>
    {
        var upgrade = ScheduledUpgrade.Begin(level, Start);
        Assert.Equal((level, 0), (upgrade.Level, upgrade.Packed >> 15));
    });

    [Fact]
    public void Level9_WaitsADay_WheneverItIsScheduled() => Assert.All(Enumerable.Range(0, 4096), static unit =>
    {
        var now = Start + TimeSpan.FromMinutes(10 * unit);
        var upgrade = ScheduledUpgrade.Begin(9, now);
        Assert.Equal((0, 9), (upgrade.DueLevel(now + TimeSpan.FromHours(24)), upgrade.DueLevel(now + TimeSpan.FromHours(25))));
        Assert.Equal(9, ScheduledUpgrade.WithoutWait(9, now).DueLevel(now));
    });

    [Fact]
    public void NewData_NeedNotWait() => Assert.True(ScheduledUpgrade.WithoutWait(2, Start).IsOver(Start));

    // The argument of FloorDecider over random orders of what is heard, restarts under other releases, and a clock that jumps.
    [Fact, Trait("Category", "Property")]
    public void NoStoreFloor_IsAboveAnyOwnFloor_WhateverHappens()
    {
        var risen = 0;
        for (var seed = 1UL; seed <= 500; seed++)
        {
            var random = new SplitMix64(seed);
            var now = Start;
            var nodes = Enumerable.Range(0, 3).Select(_ => new Node()).ToArray();
            for (var step = 0; step < 200; step++)
            {
                var node = nodes[random.Next(3)];
                switch (random.Next(8))
                {
                    case 0:
                        now += TimeSpan.FromHours(random.Next(30));
                        break;
                    case 1:
                        // It forgets what it has heard, and is another release unless its data forbid it.
                        var supported = (ushort)(1 + random.Next(4));
                        node.Program = supported >= node.Floors.Own ? new ProgramRelease(3, supported, $"0.{supported}.0") : node.Program;
                        Array.Clear(node.Heard);
                        node.Say(now);
                        foreach (var other in nodes)
                        {
                            other.Heard[Array.IndexOf(nodes, node)] = null;
                        }

                        break;
                    default:
                        var from = random.Next(3);
                        node.Heard[from] = nodes[from].Said;
                        node.Decide(Array.IndexOf(nodes, node), now, random.Next(20) == 0);
                        break;
                }

                Assert.True(nodes.Max(each => each.Floors.Store) <= nodes.Min(each => each.Floors.Own),
                    $"seed {seed}, step {step}: {string.Join(", ", nodes.Select(each => each.Floors))}");
            }

            risen += nodes.Max(each => each.Floors.Store) > FeatureLevels.Initial ? 1 : 0;
        }

        Assert.InRange(risen, 100, 500);
    }

    private static (MinimumFeatureLevels Floors, ScheduledUpgrade Rise) Decide(
        MinimumFeatureLevels floors, ScheduledUpgrade rise, ImmutableArray<PeerRelease?> peers, DateTimeOffset now, bool isAskedFor = false) =>
        UpgradeDecider.Decide(floors, rise, Program, Program.Supported, peers, now, isAskedFor);

    private sealed class Node
    {
        private ScheduledUpgrade _rise;

        public ProgramRelease Program { get; set; } = new(3, 1, "0.1.0");

        public MinimumFeatureLevels Floors { get; private set; } = MinimumFeatureLevels.Initial;

        public PeerRelease?[] Heard { get; } = new PeerRelease?[3];

        public PeerRelease Said { get; private set; } = new(1, 1, 1, 0, "0.1.0");

        public void Decide(int self, DateTimeOffset now, bool isAskedFor)
        {
            (Floors, _rise) = UpgradeDecider.Decide(Floors, _rise, Program, Program.Supported, [.. Heard.Where((_, index) => index != self)], now, isAskedFor);
            Say(now);
        }

        public void Say(DateTimeOffset now) => Said = new PeerRelease(Program.Supported, Floors.Own, Floors.Store, _rise.DueLevel(now), Program.Name);
    }
}
