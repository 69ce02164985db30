using Npgsql;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Storage.Tests.Postgres;

[Trait("Category", "Unit")]
public sealed class ConnectionTextTests
{
    [Theory]
    [InlineData("Host=127.0.0.1;Database=dc1;Password=a;secret=b", "Host=")]
    [InlineData("Host=127.0.0.1;Database=dc1 Password=secret", "Host=")]
    [InlineData("Host=store:secret@127.0.0.1;Database=dc1", "Host=")]
    [InlineData("host=127.0.0.1 dbname=dc1 password=secret", "Database=")]
    [InlineData("Host=postgresql://store:secret@127.0.0.1:5432;Database=dc1", "postgresql://")]
    [InlineData("jdbc:postgresql://127.0.0.1/dc1?password=secret", "postgresql://")]
    [InlineData("postgresql://store:12/secret@127.0.0.1/dc1", "%2F")]
    [InlineData("postgresql://store:a@secret?b@127.0.0.1/dc1", "%40")]
    [InlineData("postgresql://store:secret/dc1", "postgresql://")]
    [InlineData("postgresql://127.0.0.1/dc1?password=a&secret=b", "postgresql://")]
    [InlineData("postgresql://127.0.0.1/dc1?sslmode=secret", "postgresql://")]
    public void Mistake_ShowsTheExpectedForm_AndNotTheInput(string text, string form)
    {
        var mistake = PostgresConnectionText.FindMistake(text);

        Assert.Contains(form, mistake, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", mistake, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("postgresql://store:p%40s%2F;'+@db:5433/dc1?sslmode=require", "Host=db:5433;Database=dc1;Username=store;Password=\"p@s/;'+\";SSL Mode=Require")]
    [InlineData("postgres://me@corp:a@b@db/dc1?sslmode=verify-full", "Host=db;Database=dc1;Username=me@corp;Password=a@b;SSL Mode=VerifyFull")]
    [InlineData("postgresql://db/dc1?channel_binding=require&connect_timeout=9", "Host=db;Database=dc1;Channel Binding=Require;Timeout=9")]
    [InlineData("postgresql://db/dc1?sslmode=require&sslrootcert=/ca.pem", "Host=db;Database=dc1;SSL Mode=VerifyCA;Root Certificate=/ca.pem")]
    [InlineData("postgresql://db/dc1?sslrootcert=system", "Host=db;Database=dc1;SSL Mode=VerifyFull")]
    [InlineData("postgresql://a:1,[::1]:2/dc1?target_session_attrs=read-write", "Host=a:1,[::1]:2;Database=dc1;Target Session Attributes=read-write")]
    [InlineData("postgresql://db/dc1?target_session_attrs=read-write&maximum_pool_size=9", "Host=db;Database=dc1;Maximum Pool Size=9")]
    [InlineData("postgresql:///dc1?host=/run/postgresql&options=-c%20a=b", "Host=/run/postgresql;Database=dc1;Options=-c a=b")]
    [InlineData("postgresql://db.{datacenter}/store_{datacenter}", "Host=db.{datacenter};Database=store_{datacenter}")]
    public void Url_MeansTheSameAsKeywords(string url, string keywords)
    {
        Assert.Null(PostgresConnectionText.FindMistake(url));
        Assert.Equal(Sorted(PostgresConnectionText.Parse(keywords)), Sorted(PostgresConnectionText.Parse(url)));

        static IEnumerable<string> Sorted(NpgsqlConnectionStringBuilder settings) => settings.ConnectionString.Split(';').Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("Host=db", SslMode.VerifyFull)]
    [InlineData("postgresql://db/d?sslrootcert=/ca.pem", SslMode.VerifyFull)]
    [InlineData("Host=db;Root Certificate=/ca.pem", SslMode.VerifyFull)]
    [InlineData("Host=db;Root Certificate=/ca.pem;SSL Mode=Require", SslMode.VerifyCA)]
    [InlineData("Host=db;SSL Mode=Require", SslMode.Require)]
    [InlineData("Host=127.0.0.1,192.0.2.1:5433", SslMode.VerifyFull)]
    [InlineData("Host=db;SSL Mode=Prefer", SslMode.Prefer)]
    [InlineData("Host=db;sslmode=disable", SslMode.Disable)]
    [InlineData("Host=localhost,[::1]:5433,/run/postgresql", SslMode.Prefer)]
    public void OtherMachine_IsVerified_UnlessTheTextNamesAMode(string text, SslMode mode) => Assert.Equal(mode, PostgresConnectionText.Parse(text).SslMode);

    [Theory]
    [InlineData("u@:6000/d?host=/sockets", "", "/sockets:6000", SslMode.Prefer)]
    [InlineData("%2Fsockets:6000/d", "PGSSLMODE=require", "/sockets:6000", SslMode.Prefer)]
    [InlineData("a:1,b:2/d?port=7", "PGPORT=9", "a:7,b:7", SslMode.Prefer)]
    [InlineData("a,b/d?port=1,2&ssl=true", "", "a:1,b:2", SslMode.Require)]
    [InlineData("a:1/d?host=::1&user=name@domain", "", "[::1]:1", SslMode.Prefer)]
    [InlineData("u:p?w@a/d", "PGPORT=9", "a:9", SslMode.Prefer)]
    [InlineData("a,b:2/d", "PGPORT=9", "a:5432,b:2", SslMode.Prefer)]
    [InlineData("/d", "PGHOST=a", "a:5432", SslMode.Prefer)]
    [InlineData("a/d", "PGSSLMODE=verify-full", "a:5432", SslMode.VerifyFull)]
    [InlineData("a/d?sslmode=disable", "PGSSLMODE=verify-full", "a:5432", SslMode.Disable)]
    [InlineData("a/d?sslmode=require", "PGSSLROOTCERT=FOLDER/.postgresql/root.crt", "a:5432", SslMode.VerifyCA)]
    [InlineData("a/d?sslmode=require", "HOME=FOLDER", "a:5432", SslMode.VerifyCA)]
    [InlineData("a/d?sslmode=verify-ca", "", "a:5432", SslMode.VerifyFull)]
    public void Url_LeadsWhereLibpqGoes_AndIsAsStrict(string url, string variable, string hosts, SslMode mode)
    {
        using var folder = new TestFolder();
        File.WriteAllText(Path.Join(Directory.CreateDirectory(folder.Child(".postgresql")).FullName, "root.crt"), "");

        var settings = new NpgsqlConnectionStringBuilder(PostgresUrl.ToKeywords($"postgresql://{url}", With(variable.Replace("FOLDER", folder.Path))));

        Assert.Equal((hosts, mode), (string.Join(',', PostgresConnectionText.HostsOf(settings)), settings.SslMode));
    }

    [Theory]
    [InlineData("hostaddr=127.0.0.1", "", "parameter hostaddr is not supported")]
    [InlineData("password=a&keepalives_count=3", "", "parameter keepalives_count is not supported")]
    [InlineData("tcp_user_timeout=1", "", "parameter tcp_user_timeout is not supported")]
    [InlineData("ssl_min_protocol_version=TLSv1.3", "", "parameter ssl_min_protocol_version is not supported")]
    [InlineData("pgbouncer=true", "", "parameter pgbouncer is not supported")]
    [InlineData("connect_timeout=soon", "", "parameter connect_timeout has an invalid value")]
    [InlineData("port=1,2", "", "parameter port must have")]
    [InlineData("", "PGHOSTADDR=127.0.0.1", "variable PGHOSTADDR is not supported")]
    [InlineData("", "PGSSLCRL=list", "variable PGSSLCRL is not supported")]
    public void Url_NamesWhatItRefuses(string query, string variable, string message) => Assert.Contains(
        message, Assert.Throws<NotSupportedException>(() => PostgresUrl.ToKeywords($"postgresql://a/d?{query}", With(variable))).Message);

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void ConnectTimeout_AppliesToEveryConnection(int poolSize) => Assert.Equal(30, new NpgsqlConnectionStringBuilder(
        PostgresConnectionText.ForStore("postgresql://a/d?connect_timeout=30", new(new("a", 1), null, null), TimeSpan.FromSeconds(1), poolSize)).Timeout);

    [Theory]
    [InlineData("--postgress=postgresql://store:secret@db/dc1", "<an argument with a password>")]
    [InlineData("Host=db;Password=secret", "<an argument with a password>")]
    [InlineData("http://127.0.0.1:5101", "http://127.0.0.1:5101")]
    public void MisplacedArgument_IsHidden_IfItHasAPassword(string argument, string shown) =>
        Assert.Equal($"Unknown: {shown}.", PostgresConnectionText.HideSecrets($"Unknown: {argument}.", [argument]));

    [Fact]
    public void Description_NamesEveryHost() => Assert.Equal(
        "PostgreSQL database dc1 at a:1,b:7,[::1]:2,::1:7",
        PostgresConnectionText.Describe(PostgresConnectionText.Parse("Host=a:1, b,[::1]:2,::1;Port=7;Database=dc1;Password=secret")));

    [Fact]
    public void OtherConnections_LookForThePrimary_WithoutGssEncryption()
    {
        const string url = "postgresql://a,b/dc1?target_session_attrs=any";
        foreach (var text in (string[])[PostgresConnectionText.ForOrleans(url), PostgresConnectionText.ForSchema(url)])
        {
            var settings = new NpgsqlConnectionStringBuilder(text);
            Assert.Equal(("read-write", GssEncryptionMode.Disable), (settings.TargetSessionAttributes, settings.GssEncryptionMode));
        }

        Assert.Equal(GssEncryptionMode.Require, PostgresConnectionText.Parse(url + "&gssencmode=require").GssEncryptionMode);
    }

    [Fact]
    public void Budget_StaysWithinTheLimit_AndLeavesEveryPoolAConnection()
    {
        for (var limit = 1; limit <= 100; limit++)
        {
            var budget = ConnectionBudget.Divide(limit);
            Assert.Equal(Math.Clamp(limit, ConnectionBudget.MinTotal, 23), budget.Total);
            Assert.True(budget is { Shared: >= 2, Reads: >= 1, Blocks: >= 1, Orleans: >= 1 }, budget.ToString());
        }
    }

    private static Func<string, string?> With(string assignment) =>
        name => assignment.Split('=') is [var set, var value] && set == name ? value : name == "HOME" ? "/nonexistent" : null;
}
