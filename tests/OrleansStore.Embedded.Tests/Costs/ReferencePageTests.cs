using System.Globalization;
using OrleansStore.TestKit;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The manual's table of costs has the figures that <see cref="CostTableTests"/> asserts.</summary>
public sealed class ReferencePageTests
{
    [Fact]
    public void Costs_AreCurrent()
    {
        var page = new ReferencePage("costs.md");
        foreach (var (section, rows) in CostTableTests.Table)
        {
            page.Heading(section);
            page.Table("request", "alone", "24 callers");
            foreach (var row in rows)
            {
                page.Row(row.Name, row.Alone.ToString(CultureInfo.InvariantCulture), row.Crowd.ToString(CultureInfo.InvariantCulture));
            }
        }

        page.AssertCurrent();
    }
}
