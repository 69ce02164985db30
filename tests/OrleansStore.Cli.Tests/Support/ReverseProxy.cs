using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>A real nginx or HAProxy on loopback that runs the shipped configuration. Only the addresses and the user are replaced.</summary>
internal sealed class ReverseProxy : IAsyncDisposable
{
    // One process, because workers would run as another user, who cannot enter the test's directory.
    private const string NginxMainFile = """
        daemon off;
        master_process off;
        pid nginx.pid;
        error_log stderr crit;
        events { }
        http {
            access_log off;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            uwsgi_temp_path uwsgi;
            scgi_temp_path scgi;
            gzip on;
            gzip_types *;
            include site.conf;
        }
        """;

    private readonly TestFolder _folder = new();
    private readonly Process _process;

    private ReverseProxy(string program, IReadOnlyList<Uri> upstreams, bool checksHealth)
    {
        // One pass replaces all addresses, because a new port may begin with the digits of an old one.
        var site = ReadConfiguration(program);
        var addresses = ((string[])["5101", "5102", "5103", "8080"]).Zip(upstreams.Append(Address)).ToDictionary();
        Assert.All(addresses.Keys, port => Assert.Contains($"127.0.0.1:{port}", site));
        site = Regex.Replace(site, @"127\.0\.0\.1:(510[123]|8080)", match => addresses[match.Groups[1].Value].Authority);
        site = checksHealth ? site : site.Replace("default-server check ", "default-server ", StringComparison.Ordinal);

        // The machine may have no user haproxy, and only root can change to another user.
        site = site
            .Replace("user haproxy", Environment.IsPrivilegedProcess ? "uid 65534" : string.Empty, StringComparison.Ordinal)
            .Replace("group haproxy", Environment.IsPrivilegedProcess ? "gid 65534" : string.Empty, StringComparison.Ordinal);
        File.WriteAllText(_folder.Child("site.conf"), site);
        File.WriteAllText(_folder.Child("nginx.conf"), NginxMainFile);
        string[] arguments = program == "nginx" ? ["-p", _folder.Path, "-c", _folder.Child("nginx.conf")] : ["-db", "-f", _folder.Child("site.conf")];
        _process = Process.Start(new ProcessStartInfo(ProgramFactAttribute.Find(program)!, arguments) { RedirectStandardError = true })!;
        Client = new HttpClient { BaseAddress = Address };
    }

    public Uri Address { get; } = new($"http://127.0.0.1:{FreePorts.Take()}");

    public HttpClient Client { get; }

    public static string ReadConfiguration(string program) =>
        File.ReadAllText(Repository.PathOf(program == "nginx" ? "infra/nginx/orleansstore.conf" : "infra/haproxy/haproxy.cfg"));

    /// <summary>Starts the program in front of three datacenters.</summary>
    public static Task<ReverseProxy> StartAsync(string program, params IReadOnlyList<Uri> upstreams) => StartAsync(program, checksHealth: true, upstreams);

    /// <summary>Starts the program in front of three datacenters. Without health checks, it learns of an outage only from requests.</summary>
    public static async Task<ReverseProxy> StartAsync(string program, bool checksHealth, params IReadOnlyList<Uri> upstreams)
    {
        Assert.Equal(3, upstreams.Count);
        var proxy = new ReverseProxy(program, upstreams, checksHealth);
        await Until.TrueAsync($"{program} listens", async () => proxy._process.HasExited || await proxy.IsListeningAsync());
        Assert.False(proxy._process.HasExited, proxy._process.HasExited ? await proxy._process.StandardError.ReadToEndAsync() : null);
        return proxy;
    }

    /// <summary>Sends a request with its target exactly as given.</summary>
    public async Task<(int Status, string Body)> SendAsync(string method, string target, string? body = null)
    {
        var address = new Uri($"http://{Address.Authority}{target}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(new HttpMethod(method), address) { Content = body is null ? null : new StringContent(body) };
        using var response = await Client.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Dispose();
    }

    private async Task<bool> IsListeningAsync()
    {
        using var connection = new TcpClient();
        return await Record.ExceptionAsync(() => connection.ConnectAsync(Address.Host, Address.Port)) is null;
    }
}
