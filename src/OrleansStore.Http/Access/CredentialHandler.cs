using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Access;

/// <summary>Lists, creates and revokes credentials.</summary>
internal static class CredentialHandler
{
    public static async Task ListAsync(Exchange exchange)
    {
        var user = exchange.ReadQuery("user")[0] is { } name ? Uri.UnescapeDataString(name) : null;
        var credentials = await exchange.AdministerAsync(new ListCredentialsRequest(user));
        await Reply.JsonAsync(exchange, new CredentialsAnswer([.. credentials.Select(CredentialAnswer.Of)]));
    }

    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, CredentialAnswer.Of(await exchange.AdministerAsync(new GetCredentialRequest(AccessInput.NameOf(exchange)))));
    }

    public static async Task CreateAsync(Exchange exchange)
    {
        var body = await AccessInput.ReadBodyAsync<CredentialBody>(exchange);
        var kind = body.Kind is null
            ? CredentialKind.Token
            : AccessNames.FindKind(body.Kind) ?? throw new MalformedJsonException("The kind must be token, openid, certificate or s3.", "/kind");
        var issued = await exchange.AdministerAsync(
            new CreateCredentialRequest(new(body.User, kind, body.Subject, body.Ttl, body.Description, body.Keyspace, body.Issuer)));
        exchange.Response.Headers.Location = $"/v1/access/credentials/{issued.Credential.Id}";
        await Reply.JsonAsync(exchange, CredentialAnswer.Of(issued.Credential) with { Token = issued.Token }, StatusCodes.Status201Created);
    }

    public static async Task DeleteAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await exchange.AdministerAsync(new DeleteCredentialRequest(AccessInput.NameOf(exchange)));
        await Reply.NoContentAsync(exchange);
    }
}
