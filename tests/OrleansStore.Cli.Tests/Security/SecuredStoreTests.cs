using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Security;

/// <summary>The server and the tool as processes, with TLS and access control.</summary>
[Trait("Category", "Slow")]
public sealed class SecuredStoreTests
{
    [ProgramFact("curl", "python3")]
    public Task NewStore_IsSecuredWithThePrintedFlags_AndFourCommands() => BashScript.RunAsync($$"""
        flags=$(ostore certificates tls --client alice | grep -e --http-certificate)
        dotnet "$SILO" --datacenter dc1 --http 127.0.0.1:0 --engine orleans --silo-port {{FreePorts.Take()}} --gateway-port {{FreePorts.Take()}} \
            --buckets 2 $flags > silo.log 2>&1 &
        trap "kill $!; cat silo.log" EXIT
        await 'grep -q "^ready: dc1 https://" silo.log'
        export OSTORE_ENDPOINTS=$(grep -o -m1 'https://127[0-9.:]*' silo.log) OSTORE_CA=tls/ca.pem

        export OSTORE_TOKEN=$(ostore access root-token data/root-token)
        ostore access role create shop --write orders/ --lock orders/ --enqueue mails/ --timeout 60s
        ostore access user create shop --role shop --issue-token --timeout 60s > shop.token
        ostore access mode on --timeout 60s

        ostore access can enqueue mails --token-file shop.token
        exits 8 ostore access can read mails/ --token-file shop.token

        # The command under the lock acts as the user of the lock, although the environment has the root token.
        ostore lock orders/1 --token-file shop.token -- \
          sh -c 'cd /; ostore put orders/1 paid --timeout 60s && { ostore put other x --timeout 60s; [ $? = 8 ]; }'
        ostore explain get orders/1 > hops; grep -q 'replica dc1' hops
        ostore explain get orders/1 --token-file shop.token > hops 2> hint; grep -q 'right monitor' hint; exits 1 grep -q replica hops
        exits 8 ostore export --prefix orders/ --token-file shop.token 2> refused
        grep -q -e '--keyspace default' refused
        ostore export --prefix orders/ --keyspace default --token-file shop.token | ostore import - --no-advance-revisions --expect 1 --token-file shop.token
        export $(ostore access s3-key create shop --keyspace photos --ttl 1h)
        ostore access s3-key list shop | grep "$AWS_ACCESS_KEY_ID" | grep -v "$AWS_SECRET_ACCESS_KEY" | grep -q 'keyspace photos'
        ostore access s3-key delete "$AWS_ACCESS_KEY_ID"
        ostore access credential create shop --certificate alice
        [ "$(OSTORE_TOKEN= ostore get orders/1 --cert tls/alice-client.pem --key tls/alice-client.key)" = paid ]
        [ "$(curl -s --cacert tls/ca.pem --cert tls/alice-client.pem --key tls/alice-client.key $OSTORE_ENDPOINTS/v1/kv/orders/1)" = paid ]
        python3 -c 'import ssl, sys, urllib.request as web
        trust = ssl.create_default_context(cafile="tls/ca.pem"); trust.verify_flags |= ssl.VERIFY_X509_STRICT
        web.build_opener(web.ProxyHandler({}), web.HTTPSHandler(context=trust)).open(sys.argv[1])' $OSTORE_ENDPOINTS/health/live

        exits 7 ostore watch --prefix orders/ --initial --token-file shop.token > watched & watching=$!
        await 'grep -q orders/1 watched'
        ostore access user delete shop
        wait $watching
        """);

    [Fact, Trait("Category", "Long")]
    public async Task Verify_Passes_WithTlsAccessControlAndEncryption()
    {
        var verified = await new Ostore().RunAsync(
            "verify", "--secure", "--faults", "none", "--duration", "2s", "--rate", "100", "--clients", "6", "--buckets", "4", "--recovery", "2m",
            "--timeout", "60s", "--reads", "local");

        Assert.Contains("with TLS, access control and encryption", verified.Ends(ExitCode.Ok).Output);
    }
}
