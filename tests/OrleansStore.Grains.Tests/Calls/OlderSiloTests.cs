using System.Reflection;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Orleans skips fields that it does not know, so a request must fail on an older silo in some other way.</summary>
[Trait("Category", "Unit")]
public sealed class OlderSiloTests
{
    // The scripted router has only the methods of the first release. Like such a silo, it answers every scan with the present.
    private readonly ScriptedRouter _firstRelease = new(() => new ScanAnswer { Status = ReadStatus.Found });

    private GrainStore Store => new(_firstRelease, new GrainStoreOptions(), new SteppedTime());

    [Fact]
    public async Task ReadsOfThePast_Fail_InsteadOfReturningThePresent()
    {
        var (revision, time) = (new Revision(3), DateTimeOffset.UnixEpoch.AddYears(50));

        await Assert.ThrowsAsync<StoreException>(() => Store.GetAsync(StoreKey.FromText("a"), new ReadOptions { Revision = revision }).AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { Revision = revision }).ToListAsync().AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { At = time }).ToListAsync().AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { At = time, OnlyDeleted = true }).ToListAsync().AsTask());

        Assert.Equal(0, _firstRelease.Calls);
    }

    [Fact]
    public async Task DescendingScan_Fails_InsteadOfAscending()
    {
        var refusal = await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { Descending = true }).ToListAsync().AsTask());
        Assert.Equal(ErrorCode.NotUpgraded, refusal.Code);
    }

    [Fact]
    public async Task ScanOfThePresent_StillWorks()
    {
        Assert.Empty(await Store.ScanAsync(new ScanOptions()).ToListAsync());
        Assert.Equal(1, _firstRelease.Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Locks_Work_IfTheClusterOrItsGatewayHasNoEnvelope(bool isOnlyTheGatewayOld)
    {
        List<object?> keysRead = [];
        var router = Fake<IRouterGrain>((_, arguments) =>
        {
            keysRead.Add(arguments[0]);
            var notFound = new ReadResult(ReadStatus.NotFound, null, Revision.None, LogIndex.None);
            return new ValueTask<RouterAnswer<ReadResult>>(new RouterAnswer<ReadResult> { Result = notFound });
        });
        var envelope = Fake<IEnvelopeGrain>((_, _) => throw new TypeLoadException("Unable to parse or load type."));
        var grains = Fake<IGrainFactory>((getGrain, _) => getGrain.ReturnType == typeof(IRouterGrain) ? router
            : isOnlyTheGatewayOld ? envelope
            : throw new ArgumentException("Could not find an implementation for the interface."));

        Assert.Null(await new GrainStore(grains, new GrainStoreOptions { Timeout = CallOptions.MaxTimeout }).FindLockAsync("a"));

        Assert.Equal(LockToken.KeyOf(StoreKey.FromText("a")), Assert.Single(keysRead));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CallsWithAToken_Fail_InsteadOfUsingTheAnonymousGrains(bool isOnlyTheGatewayOld)
    {
        var anonymousCalls = 0;
        var router = Fake<IRouterGrain>((_, _) => throw new InvalidOperationException($"Anonymous call {++anonymousCalls}."));
        var withToken = Fake<ITokenRouterGrain>((method, _) =>
            Activator.CreateInstance(method.ReturnType, Task.FromException<RouterAnswer<ReadResult>>(new TypeLoadException("Unable to load type.")))!);
        var grains = Fake<IGrainFactory>((getGrain, _) => getGrain.ReturnType == typeof(IRouterGrain) ? router
            : isOnlyTheGatewayOld && getGrain.ReturnType == typeof(ITokenRouterGrain) ? withToken
            : throw new ArgumentException("Could not find an implementation for the interface."));
        var store = new GrainStore(grains, new GrainStoreOptions { Token = "token", Timeout = CallOptions.MaxTimeout });

        Assert.Equal(ErrorCode.NotUpgraded, (await Assert.ThrowsAsync<StoreException>(async () => await store.FindLockAsync("a"))).Code);
        Assert.Equal(ErrorCode.NotUpgraded, (await Assert.ThrowsAsync<StoreException>(async () => await store.GetTextAsync("a"))).Code);
        Assert.Equal(0, anonymousCalls);
    }

    [Fact]
    public async Task Files_AreNotUpgraded_InsteadOfBecomingRecords()
    {
        var grains = Fake<IGrainFactory>((_, _) => throw new ArgumentException("Could not find an implementation for the interface."));
        var store = new GrainStore(grains, new GrainStoreOptions { Timeout = CallOptions.MaxTimeout });
        Func<Task>[] calls =
        [
            async () => await store.Files.WriteAsync("a", new byte[1]), async () => await store.Files.WriteAsync("a", new byte[2 << 20]),
            async () => await store.Files.OpenReadAsync("a"), async () => await store.Transact().DeleteFile("a").CommitAsync(),
        ];

        foreach (var call in calls)
        {
            Assert.Equal(ErrorCode.NotUpgraded, (await Assert.ThrowsAsync<StoreException>(call)).Code);
        }
    }

    private static T Fake<T>(Func<MethodInfo, object?[], object> answer)
        where T : class
    {
        var fake = DispatchProxy.Create<T, ScriptedProxy>();
        ((ScriptedProxy)(object)fake).Answer = answer;
        return fake;
    }

    public class ScriptedProxy : DispatchProxy
    {
        public Func<MethodInfo, object?[], object>? Answer { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Answer!(targetMethod!, args!);
    }
}
