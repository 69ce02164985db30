using System.Collections.Immutable;
using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Filters;
using OrleansStore.Consul.Services;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Unit")]
public sealed class FilterTests
{
    private static readonly Shapes.Health Entry = new(new(
        new("host-1", "127.0.0.1"),
        new("web1", "web") { Port = 80, Tags = ["blue", "v1.2"], Metadata = ImmutableSortedDictionary<string, string>.Empty.Add("a.b", "\"é\"") },
        [new("up", CheckKind.Ttl) { Status = CheckStatus.Passing }, new("down", CheckKind.Ttl)]));

    [Theory]
    [InlineData("Node.Node==host-1", true)]
    [InlineData("Service.Service == WEB", false)]
    [InlineData("Service.Port == `80` and Service.Weights.Passing != -1", true)]
    [InlineData("Service.Connect.Native == false and Service.Kind is empty", true)]
    [InlineData("v1.2 in Service.Tags and blu not in Service.Tags and eb in Service.ID", true)]
    [InlineData("""Service.Meta contains "a.b" and Service.Meta["a.b"] == "\"\u00e9\"" """, true)]
    [InlineData("Service.Meta.none == `` or Service.Meta.none matches `.*` or Service.Meta.none is not empty", false)]
    [InlineData("Service.Meta.none != a and Service.TaggedAddresses.wan.Port != 1", true)]
    [InlineData("Checks.Status == critical and Checks.Status != critical", true)]
    [InlineData("not Checks.Status == critical", false)]
    [InlineData("Node.Meta is empty and Checks is not empty", true)]
    [InlineData(@"Service.ID matches `(?i)^WEB\d$` and Service.ID not matches x", true)]
    public void Expression_HasItsValue(string filter, bool expected) => Assert.Equal(expected, Evaluate(filter));

    [Theory]
    [InlineData("Service.ID = a", "expected an operator at position 12")]
    [InlineData("(Service.ID == a", "expected ')' at its end")]
    [InlineData("Service.ID == a AND Service.ID == b", "found AND")]
    [InlineData("Service.ID == \"a", "no closing quote")]
    [InlineData("Service.ID.Length == 4", "does not exist")]
    [InlineData("Checks.Definition.HTTP contains a", "does not exist")]
    [InlineData("Service.Tags == blue", "does not support")]
    [InlineData("Service.Port == 1.5", "whole number")]
    [InlineData("Service.ID matches `(`", "cannot be used")]
    [InlineData("Service.ID matches `(a{1000}){1000}`", "cannot be used")]
    [InlineData("Service.ID matches `[[:alpha:]]`", "POSIX")]
    public void Mistake_IsExplained(string filter, string expected) =>
        Assert.Contains(expected, Assert.Throws<ConsulException>(() => Evaluate(filter)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(" ", FilterParser.MaxLength - 16)]
    [InlineData("not ", FilterParser.MaxDepth)]
    [InlineData("Service.ID matches a or ", FilterParser.MaxPatterns)]
    public void Limit_IsExact(string part, int count)
    {
        var longest = string.Concat(Enumerable.Repeat(part, count)) + "Service.Port==80";

        Assert.True(Evaluate(longest));
        Mistake_IsExplained(part + longest, "more than");
    }

    [Fact]
    public void SlowFilter_IsEnded()
    {
        var clock = new SkippingClock();

        Assert.Throws<ConsulException>(() => ResultFilter.Apply<int>(TakeLong, [1, 2], clock, default));

        bool TakeLong(int result)
        {
            clock.Advance(2 * ResultFilter.MaxDuration);
            return result > 0;
        }
    }

    [Fact, Trait("Category", "Property")]
    public void RandomExpression_FollowsThePrecedence_AndDamageIsRefusedCleanly()
    {
        const string Symbols = "\"`\\.[]()=! a\0é";
        var random = new Random(48);
        for (var i = 0; i < 500; i++)
        {
            var (text, value) = Generate(random, depth: 2);
            var position = random.Next(text.Length);
            var damaged = text.Remove(position, 1).Insert(position, random.GetString(Symbols, random.Next(3)));

            Assert.Equal((text, value), (text, Evaluate(text)));
            Assert.True(Record.Exception(() => Evaluate(damaged)) is null or ConsulException { Status: 400 }, damaged);
        }
    }

    private static (string Text, bool Value) Generate(Random random, int depth)
    {
        if (depth == 0)
        {
            return random.Next(2) == 0 ? ("`blue` in Service.Tags", true) : ("Service[\"Port\"] != 80", false);
        }

        var (a, b, c) = (Generate(random, depth - 1), Generate(random, depth - 1), Generate(random, depth - 1));
        return random.Next(2) == 0
            ? ($"({a.Text} or {b.Text} and {c.Text})", a.Value || (b.Value && c.Value))
            : ($"(not {a.Text} and {b.Text} or {c.Text})", (!a.Value && b.Value) || c.Value);
    }

    private static bool Evaluate(string filter) => FilterParser.Parse(filter, typeof(Shapes.Health))(Entry);
}
