using System.Globalization;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class MemoryPlanTests
{
    [Fact]
    public void Manual_HasEveryShare()
    {
        var plan = new MemoryPlan(1 << 30);
        var shares = typeof(MemoryPlan).GetProperties()
            .Where(static share => share.Name is not (nameof(plan.LimitBytes) or nameof(plan.InputBufferBytes) or nameof(plan.OutputBufferBytes)))
            .Select(share => (long)share.GetValue(plan)!)
            .Select(static value => value >= 1 << 20 ? $"{value >> 20} MiB" : value.ToString("N0", CultureInfo.InvariantCulture));

        var rows = File.ReadLines(Path.Combine(Repository.Root, "infra/docs/reference/limits.md"))
            .SkipWhile(static line => !line.EndsWith("| with 1,024 MiB |", StringComparison.Ordinal)).Skip(2).TakeWhile(static line => line.Length > 0);

        Assert.Equal(shares, rows.Select(static row => row.Split('|')[^2].Trim()));
    }
}
