using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Tests.Nemesis;

[Trait("Category", "Unit")]
public sealed class LeaseRenewalCheckTests
{
    [Theory]
    [InlineData(false, new int[0])]
    [InlineData(false, new[] { 10 })]
    [InlineData(false, new[] { 10, 20 })]
    [InlineData(true, new[] { 10, 20, 30 })]

    // Leaders that lasted too briefly to write the deadline.
    [InlineData(false, new[] { 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20 })]
    public void Lease_IsReported_WhenItIsRenewedRepeatedly(bool isViolated, int[] renewedAt)
    {
        var check = new LeaseRenewalCheck();
        var deadline = 300;
        for (var second = 0; second < 60; second++)
        {
            deadline = renewedAt.Contains(second) ? second + 300 : deadline;
            check.Observe(TimeSpan.FromSeconds(second), TimeSpan.FromSeconds(second + 0.1), TimeSpan.FromSeconds(deadline - second));
        }

        Assert.Equal(isViolated, check.IsViolated);
    }
}
