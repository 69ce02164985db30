using System.Collections.Immutable;
using System.Reflection;
using System.Security.Claims;
using OrleansStore.Contract.Jobs;
using OrleansStore.Indexes;
using OrleansStore.Service.Access;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Requests.Steps;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Pipeline;

[Trait("Category", "Unit")]
public sealed class PipelineTests
{
    private static readonly StoreKey Key = StoreKey.FromText("k");
    private static readonly LockToken Token = new(Key, new Revision(3), 5);
    private static readonly ClaimsPrincipal Alice = new(new ClaimsIdentity([new Claim(ClaimTypes.Name, "alice")], "Bearer"));
    private static readonly StoreKey SystemKey = new(NamespaceId.System, "unknown"u8.ToArray());

    // A valid value for each type of parameter that the constructor of a request has.
    private static readonly object[] Arguments =
    [
        Key, Token, "default", 1, 1U, 1UL, true, TimeSpan.FromSeconds(30), TimeProvider.System, ReadConsistency.Linearizable, default(RequestIdentity),
        RequestId.ForKey("id"), RouterFixture.Put(Key), new ScanRequest(NamespaceId.Default, Key.Bytes), new PrefixDeletion(NamespaceId.Default, Key.Bytes),
        new LeaseId(7), ImmutableArray.Create(new LeaseId(7)), ReadOnlyMemory<byte>.Empty, new KeyspaceWish("orders"),
        new DatacenterChange(DatacenterChangeKind.Drain, "dc2"), new OrderedTransaction([OrderedStep.Put(Key, default)]),
        KeyRange.Of(Key), ImmutableArray.Create(KeyRange.Of(Key)), ImmutableArray.Create(Key), new Revision(1),
        new SiloChange("dc9", SiloChangeKind.Drain, IsDryRun: false),
        new LocalLease(TimeSpan.FromSeconds(30)), new CollectionChange(), new IndexQuery("email"),
        new IndexScan(IndexScanKind.Documents, Key.Bytes, 1, new IndexValues(new("email", [new(["email"], ValueKind.Text)], true, false))),
        new QueueCall(QueueAction.Claim, "mails", new ClaimBody()), new QueueQuery(), new RecordTarget(),
    ];

    public static TheoryData<string> RequestTypes => [.. typeof(StoreRouter).Assembly.GetTypes()
        .Where(type => IsRequest(type) && type.Namespace != typeof(WhoAmIRequest).Namespace && type != typeof(BucketTimeRequest))
        .Select(type => type.FullName!)];

    [Theory]
    [MemberData(nameof(RequestTypes))]
    public void EveryRequest_IsRefusedBeforeAnythingIsSent_WhenItsCredentialIsInvalid(string type)
    {
        using var fixture = new RouterFixture(new RouterOptions { Access = new AccessOptions { Mode = AccessMode.On } });

        var refusal = Assert.Throws<StoreException>(() => Execute(fixture, typeof(StoreRouter).Assembly.GetType(type)!, Caller.Rejected("It has expired.")));

        Assert.Equal(ErrorCode.Unauthenticated, refusal.Code);
        Assert.Empty(fixture.Copies);
    }

    [Fact]
    public void RequestOfTheStoreItself_IsRefusedInEveryMode_EvenWithTheIdentitiesOfTheStore()
    {
        using var fixture = new RouterFixture();

        foreach (var caller in new[] { Alice, new ClaimsPrincipal(InternalPrincipal.Store) })
        {
            Assert.Equal(ErrorCode.Forbidden, Assert.Throws<StoreException>(() => Execute(fixture, typeof(BucketTimeRequest), caller)).Code);
        }

        Assert.Empty(fixture.Copies);
    }

    [Fact]
    public void InvalidRequest_IsRejectedBeforeItIsAuthorized()
    {
        using var fixture = new RouterFixture();

        Assert.Throws<ArgumentOutOfRangeException>(() => fixture.Write(SystemKey, seconds: 0));
    }

    [Fact]
    public void RefusedRequest_TakesNoSlot()
    {
        using var fixture = new RouterFixture(new RouterOptions { MaxInFlight = 1 });

        Assert.Equal(ErrorCode.Forbidden, Assert.Throws<StoreException>(() => fixture.Write(SystemKey)).Code);

        Assert.Equal(WriteStatus.Applied, fixture.WriteStatusOf(Key));
    }

    private static bool IsRequest(Type type) => !type.IsAbstract && ResultTypeOf(type) is not null;

    private static Type? ResultTypeOf(Type? type) => type is null ? null
        : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(StoreRequest<>) ? type.GenericTypeArguments[0]
        : ResultTypeOf(type.BaseType);

    private static void Execute(RouterFixture fixture, Type type, ClaimsPrincipal caller)
    {
        var constructor = Assert.Single(type.GetConstructors());
        var request = constructor.Invoke([.. constructor.GetParameters().Select(ArgumentFor)]);
        typeof(PipelineTests).GetMethod(nameof(Run), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(ResultTypeOf(type)!)
            .Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [fixture, request, caller], culture: null);
    }

    private static object? ArgumentFor(ParameterInfo parameter) => Array.Find(Arguments, parameter.ParameterType.IsInstanceOfType)
        ?? (Nullable.GetUnderlyingType(parameter.ParameterType) is not null ? null : throw new InvalidOperationException($"Add a value for {parameter}."));

    private static void Run<T>(RouterFixture fixture, StoreRequest<T> request, ClaimsPrincipal caller) =>
        fixture.Time.Run(() => fixture.Router.ExecuteAsync(request, new RequestContext(TimeSpan.FromSeconds(5), caller), default).AsTask());

    private sealed class RecordTarget : IStepTarget
    {
        public StoreRequest<StoreReply<WriteResult>> CreateCommit(Transaction transaction, RequestIdentity identity) =>
            new CommitRequest(transaction, identity);

        public ValueTask<StoreKey> FindKeyAsync(Operation step, StepScope scope) => new(step.Key);
    }
}
