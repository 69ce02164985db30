using System.Collections.Immutable;
using System.Reflection;
using System.Security.Claims;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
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
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(5), Alice);

    // A valid value for each type of parameter that the constructor of a request has.
    private static readonly object[] Arguments =
    [
        Key, Token, "default", 1, 1U, 1UL, true, TimeSpan.FromSeconds(30), TimeProvider.System, ReadConsistency.Linearizable, default(RequestIdentity),
        RequestId.ForKey("id"), RouterFixture.Put(Key), new ScanRequest(NamespaceId.Default, Key.Bytes), new PrefixDeletion(NamespaceId.Default, Key.Bytes),
        new LeaseId(7), ImmutableArray.Create(new LeaseId(7)), ReadOnlyMemory<byte>.Empty, new KeyspaceWish("orders"),
        new DatacenterChange(DatacenterChangeKind.Drain, "dc2"), new OrderedTransaction([OrderedStep.Put(Key, default)]),
        KeyRange.Of(Key), ImmutableArray.Create(KeyRange.Of(Key)), ImmutableArray.Create(Key), new Revision(1),
        new SiloChange("dc9", SiloChangeKind.Drain, IsDryRun: false),
        new LocalLease(TimeSpan.FromSeconds(30)),
    ];

    public static TheoryData<string> RequestTypes => [.. typeof(StoreRouter).Assembly.GetTypes()
        .Where(type => IsRequest(type) && type.Namespace != typeof(WhoAmIRequest).Namespace && type != typeof(BucketTimeRequest))
        .Select(type => type.FullName!)];

    [Theory]
    [MemberData(nameof(RequestTypes))]
    public void EveryRequest_IsRefusedBeforeAnythingIsSent_WhenThePolicyDeniesIt(string type)
    {
        var policy = new RecordingPolicy(allows: false);
        using var fixture = new RouterFixture(authorizer: policy);

        var refusal = Assert.Throws<StoreException>(() => Execute(fixture, typeof(StoreRouter).Assembly.GetType(type)!));

        Assert.Equal(ErrorCode.Forbidden, refusal.Code);
        Assert.Same(Alice, Assert.Single(policy.Checks).Principal);
        Assert.Empty(fixture.Copies);
    }

    [Theory]
    [InlineData(nameof(StatusRequest), "Store Read")]
    [InlineData(nameof(FinalizeUpgradeRequest), "Store Write")]
    [InlineData(nameof(ChangeDatacenterRequest), "Store Write")]
    [InlineData(nameof(PutKeyspaceRequest), "Store Write")]
    [InlineData(nameof(DeleteKeyspaceRequest), "Store Write")]
    [InlineData(nameof(BucketStatusRequest), "Store Read")]
    [InlineData(nameof(BucketSnapshotRequest), "Store Write")]
    [InlineData(nameof(BucketTransferRequest), "Store Write")]
    [InlineData(nameof(AcquireLockRequest), "Lock Write")]
    [InlineData(nameof(ReleaseLockRequest), "Lock Write")]
    [InlineData(nameof(RevokeLeaseRequest), "Lease Write")]
    public void Request_DeclaresTheAccessOfItsKind(string type, string expected)
    {
        var policy = new RecordingPolicy(allows: false);
        using var fixture = new RouterFixture(authorizer: policy);

        Assert.Throws<StoreException>(() => Execute(fixture, typeof(StoreRouter).Assembly.GetTypes().Single(each => each.Name == type)));

        Assert.Equal(expected, $"{policy.Checks[0].Scope} {policy.Checks[0].Access.Action}");
    }

    [Fact]
    public void RequestOfTheStoreItself_IsRefused_EvenIfThePolicyAllowsEverything()
    {
        using var fixture = new RouterFixture(authorizer: new RecordingPolicy(allows: true));

        Assert.Equal(ErrorCode.Forbidden, Assert.Throws<StoreException>(() => Execute(fixture, typeof(BucketTimeRequest))).Code);
        Assert.Empty(fixture.Copies);
    }

    [Fact]
    public void LockRequest_IsAuthorizedOnceByItsName_AndNotAgainForItsSteps()
    {
        var policy = new RecordingPolicy(allows: true);
        using var fixture = new RouterFixture(authorizer: policy);

        var reply = fixture.Time.Run(() => fixture.Router.ExecuteAsync(new ReleaseLockRequest(Token, default), Context, default).AsTask());

        Assert.Equal(CoordinationStatus.Ok, reply.Status);
        Assert.Single(fixture.Copies);
        Assert.Equal(Key.Bytes.ToArray(), Assert.Single(policy.Checks).Access.Key.ToArray());
    }

    [Fact]
    public void InternalPrincipal_CannotBeImitatedWithItsIdentities()
    {
        using var fixture = new RouterFixture(authorizer: new RecordingPolicy(allows: false));
        var copy = Context with { Principal = new ClaimsPrincipal(InternalPrincipal.Store) };

        Assert.Equal("dc1", fixture.Status().Datacenter);
        Assert.Throws<StoreException>(() => fixture.Time.Run(() => fixture.Router.ExecuteAsync(new StatusRequest(), copy, default).AsTask()));
    }

    [Fact]
    public void InvalidRequest_IsRejectedBeforeItIsAuthorized()
    {
        var policy = new RecordingPolicy(allows: false);
        using var fixture = new RouterFixture(authorizer: policy);

        Assert.Throws<ArgumentException>(() => fixture.Read(default));

        Assert.Empty(policy.Checks);
    }

    [Fact]
    public void RefusedRequest_TakesNoSlot()
    {
        var policy = new RecordingPolicy(allows: false);
        using var fixture = new RouterFixture(new RouterOptions { MaxInFlight = 1 }, authorizer: policy);
        Assert.Throws<StoreException>(() => fixture.Write(Key));

        policy.IsAllowing = true;

        Assert.Equal(WriteStatus.Applied, fixture.WriteStatusOf(Key));
    }

    [Fact]
    public void Authorizer_SeesLocksAsSystemRecords_AndNoAdministration()
    {
        var authorizer = new DenyingAuthorizer();
        using var fixture = new RouterFixture(authorizer: authorizer);

        fixture.Time.Run(() => fixture.Router.ExecuteAsync(new StatusRequest(), Context, default).AsTask());
        Assert.Throws<StoreException>(() => Execute(fixture, typeof(ReleaseLockRequest)));

        var access = Assert.Single(authorizer.Checks);
        Assert.Equal((StoreAction.Write, LockToken.KeyOf(Key)), (access.Action, new StoreKey(access.Namespace, access.Key)));
    }

    [Fact]
    public void Authorizer_SeesTheBoundsAndTheCommonPrefixOfARange()
    {
        var authorizer = new DenyingAuthorizer();
        using var fixture = new RouterFixture(authorizer: authorizer);
        var range = new KeyRange(NamespaceId.Default, "{p}app/c"u8.ToArray(), "{p}app0"u8.ToArray());

        Assert.Throws<StoreException>(() => Run(fixture, new ReadRangeRequest(range)));

        var access = Assert.Single(authorizer.Checks);
        Assert.Equal("{p}app/"u8.ToArray(), access.Key.ToArray());
        Assert.Equal(range, access.Range);
    }

    private static bool IsRequest(Type type) => !type.IsAbstract && ResultTypeOf(type) is not null;

    private static Type? ResultTypeOf(Type? type) => type is null ? null
        : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(StoreRequest<>) ? type.GenericTypeArguments[0]
        : ResultTypeOf(type.BaseType);

    private static void Execute(RouterFixture fixture, Type type)
    {
        var constructor = Assert.Single(type.GetConstructors());
        var request = constructor.Invoke([.. constructor.GetParameters().Select(ArgumentFor)]);
        typeof(PipelineTests).GetMethod(nameof(Run), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(ResultTypeOf(type)!)
            .Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [fixture, request], culture: null);
    }

    private static object? ArgumentFor(ParameterInfo parameter) => Array.Find(Arguments, parameter.ParameterType.IsInstanceOfType)
        ?? (Nullable.GetUnderlyingType(parameter.ParameterType) is not null ? null : throw new InvalidOperationException($"Add a value for {parameter}."));

    private static void Run<T>(RouterFixture fixture, StoreRequest<T> request) =>
        fixture.Time.Run(() => fixture.Router.ExecuteAsync(request, Context, default).AsTask());

    private sealed class RecordingPolicy(bool allows) : IAuthorizer, IAccessPolicy
    {
        public bool IsAllowing { get; set; } = allows;

        public List<(ClaimsPrincipal Principal, AccessScope Scope, AccessRequest Access)> Checks { get; } = [];

        public bool Allows(ClaimsPrincipal principal, AccessScope scope, in AccessRequest access)
        {
            Checks.Add((principal, scope, access));
            return IsAllowing;
        }

        public bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access) => throw new InvalidOperationException("The pipeline must use the policy.");
    }

    private sealed class DenyingAuthorizer : IAuthorizer
    {
        public List<AccessRequest> Checks { get; } = [];

        public bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access)
        {
            Checks.Add(access);
            return false;
        }
    }
}
