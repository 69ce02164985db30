using System.Collections.Immutable;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Etcd.Users;

/// <summary>Runs a call as one request for the table of users and roles, so that its checks and writes are atomic, authorized and audited.</summary>
internal static class Administration
{
    public static ValueTask<T> ReadTableAsync<T>(this EtcdCall call, Func<AccessTable, T> read) =>
        call.AdministerAsync(new PlannedRequest<T>(call.Exchange.Name, description: null, (table, _) => new(read(table), [])));

    /// <summary>Also lets an ordinary user read its own entries, from the table that has given it its rights.</summary>
    public static ValueTask<T> ReadOwnAsync<T>(this EtcdCall call, Func<AccessUser, bool> isOwn, Func<AccessTable, T> read) =>
        call.Context.Principal is Caller { Kind: CallerKind.User, Table: { } table } caller && !caller.Grants.Has(StoreRights.Admin)
        && table.FindUser(caller.UserId) is { } user && isOwn(user)
            ? ValueTask.FromResult(read(table))
            : call.ReadTableAsync(read);

    /// <param name="call">The call.</param>
    /// <param name="description">The change, for the audit log.</param>
    /// <param name="plan">Returns the writes, or throws a <see cref="StoreException"/>. It runs again after a concurrent change.</param>
    /// <returns>The header of the response.</returns>
    public static ValueTask<ResponseHeader> ChangeTableAsync(
        this EtcdCall call, string description, Func<AccessTable, WallTime, ImmutableArray<Operation>> plan) =>
        call.AdministerAsync(
            new PlannedRequest<ResponseHeader>(call.Exchange.Name, description, (table, now) => new(call.Header(Revision.None), plan(table, now))));

    public static async ValueTask<T> AdministerAsync<T>(this EtcdCall call, StoreRequest<T> request)
    {
        await call.RequireAdministratorAsync();
        try
        {
            return await call.Front.Store.ExecuteAsync(request, call.Context, call.Ended);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unsafe && request is PlannedRequest<T>)
        {
            throw EtcdErrors.Invalid($"etcdserver: invalid auth management: {refusal.Message}");
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.NotFound or ErrorCode.PreconditionFailed or ErrorCode.Unsafe)
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, refusal.Message);
        }
    }

    /// <summary>Refuses other callers. An open etcd lets everyone manage users, so in an open store the error explains the difference.</summary>
    public static async ValueTask RequireAdministratorAsync(this EtcdCall call)
    {
        try
        {
            await call.Front.Store.RequireAdministratorAsync(call.Exchange.Name, call.Context, call.Ended);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unauthenticated && call.Front.Authenticator.Mode != AccessMode.On)
        {
            throw EtcdErrors.Of(
                StatusCode.PermissionDenied,
                "etcdserver: permission denied: only administrators manage users and roles, even while authentication is off. " +
                "Log in as one, or as root with the token of `ostore access root-token`");
        }
    }

    private sealed class PlannedRequest<T>(string name, string? description, Func<AccessTable, WallTime, TableChange<T>> plan) : TableRequest<T>
    {
        public override string OperationName => name;

        public override string? ChangeDescription => description;

        protected override TableChange<T> Plan(AccessTable table, WallTime now) => plan(table, now);
    }
}
