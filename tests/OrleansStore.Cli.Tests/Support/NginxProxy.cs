using System.Diagnostics;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>A real nginx on loopback that runs the shipped configuration. Only the addresses are replaced.</summary>
internal sealed class NginxProxy : IAsyncDisposable
{
    // One process, because workers would run as another user, who cannot enter the test's directory.
    private const string MainFile = """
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

    private NginxProxy(IReadOnlyList<Uri> upstreams)
    {
        var site = File.ReadAllText(Path.Combine(Repository.Root, "infra", "nginx", "orleansstore.conf"));
        foreach (var (port, address) in ((int[])[5101, 5102, 5103, 8080]).Zip(upstreams.Append(Address)))
        {
            Assert.Contains($"127.0.0.1:{port};", site);
            site = site.Replace($"127.0.0.1:{port};", $"{address.Authority};", StringComparison.Ordinal);
        }

        File.WriteAllText(Path.Combine(_folder.Path, "site.conf"), site);
        File.WriteAllText(Path.Combine(_folder.Path, "nginx.conf"), MainFile);
        string[] arguments = ["-p", _folder.Path, "-c", Path.Combine(_folder.Path, "nginx.conf")];
        _process = Process.Start(new ProcessStartInfo(ProgramFactAttribute.Find("nginx")!, arguments) { RedirectStandardError = true })!;
        Client = new HttpClient { BaseAddress = Address };
    }

    public Uri Address { get; } = new($"http://127.0.0.1:{FreePorts.Take()}");

    public HttpClient Client { get; }

    /// <summary>Starts nginx in front of three datacenters.</summary>
    public static async Task<NginxProxy> StartAsync(params IReadOnlyList<Uri> upstreams)
    {
        Assert.Equal(3, upstreams.Count);
        var proxy = new NginxProxy(upstreams);

        // nginx writes the file after it has bound its port.
        await Until.TrueAsync("nginx listens", () => proxy._process.HasExited || File.Exists(Path.Combine(proxy._folder.Path, "nginx.pid")));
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
}
