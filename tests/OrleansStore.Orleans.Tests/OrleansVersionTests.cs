using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Storage;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Streams;

namespace OrleansStore.Orleans.Tests;

/// <summary>The providers are compiled against the lowest supported Orleans, and these tests run them on the latest one.</summary>
[Trait("Category", "Unit")]
public sealed class OrleansVersionTests
{
    [Theory]
    [InlineData(typeof(GrainStorage), typeof(IGrainStorage))]
    [InlineData(typeof(MembershipTable), typeof(IMembershipTable))]
    [InlineData(typeof(GatewayList), typeof(IGatewayListProvider))]
    [InlineData(typeof(ReminderTable), typeof(IReminderTable))]
    [InlineData(typeof(ActivationDirectory), typeof(IGrainDirectory))]
    public void Orleans_CallsTheMethodsThatCanBeCancelled(Type provider, Type contract)
    {
        var cancellable = provider.GetMethods().Where(static method => method.GetParameters().Any(each => each.ParameterType == typeof(CancellationToken)));

        Assert.NotEmpty(cancellable);
        Assert.Empty(cancellable.Except(provider.GetInterfaceMap(contract).TargetMethods));
    }

    [Fact]
    public void Streams_LogAnError_OnlyIfOrleansLacksAMember()
    {
        var (errors, delivery) = (new LogRecorder<StreamLifecycle>(), OrleansInternals.All.Single(static each => each.Method == OrleansInternals.Delivery));

        StreamLifecycle.CheckOrleans(OrleansInternals.All, errors);
        Assert.Empty(errors.Messages);

        StreamLifecycle.CheckOrleans([delivery with { Method = "Renamed" }, delivery with { Arguments = [typeof(string)] }], errors);
        Assert.Equal(2, errors.Messages.Count);
        Assert.All(errors.Messages, static error => Assert.Matches(@"Orleans \d+\.\d+.*dead letters", error));
    }
}
