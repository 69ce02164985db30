using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Tests;

/// <summary>The resource under Aspire's own orchestrator.</summary>
public sealed class AspireTests
{
    [AspireFact, Trait("Category", "Slow")]
    public async Task ReadmeAppHost_StartsAStore_ForAProjectAndAnOrleansSilo()
    {
        using var folder = new TestFolder();
        using var program = new ReadmeProgram();
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        Directory.CreateDirectory(folder.Child("AppHost"));
        Directory.CreateDirectory(folder.Child("Web"));
        await File.WriteAllTextAsync(folder.Child("Web/Web.csproj"), """<Project Sdk="Microsoft.NET.Sdk" />""");
        await program.CompileAsync("OrleansStore.Aspire.Hosting/README.md", generated: GeneratedCode(folder));

        // The orchestrator looks for a container engine even if no resource needs one. It must not find that of this machine.
        Environment.SetEnvironmentVariable("DOCKER_HOST", $"unix://{folder.Child("none.sock")}");
        Environment.SetEnvironmentVariable("CONTAINER_HOST", $"unix://{folder.Child("none.sock")}");
        string[] arguments = ["ASPIRE_VERSION_CHECK_DISABLED=true", "DcpPublisher:WaitForResourceCleanup=true", "Logging:LogLevel:Default=Warning"];
        var entryPoint = Assembly.LoadFrom(program.AssemblyPath).EntryPoint!.DeclaringType!;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync(entryPoint, arguments, deadline.Token);
        var store = builder.CreateResourceBuilder<OrleansStoreResource>("orleansstore")
            .WithCommand(Path.ChangeExtension(BuiltFiles.Output("silo", "OrleansStore.Silo"), null));
        AddSilo(builder, store).WaitFor(store).WithEnvironment("ConnectionStrings__orleansstore", $"{store};Timeout=60");
        var web = builder.CreateResourceBuilder<ExecutableResource>("web").WithExplicitStart().Resource;
        await using var application = await builder.BuildAsync(deadline.Token);

        await application.StartAsync(deadline.Token);

        var healthy = await application.ResourceNotifications
            .WaitForResourceHealthyAsync("orleansstore", WaitBehavior.StopOnResourceUnavailable, deadline.Token);
        var environment = await ExecutionConfigurationBuilder.Create(web).WithEnvironmentVariablesConfig()
            .BuildAsync(builder.ExecutionContext, cancellationToken: deadline.Token);
        var services = new ServiceCollection();
        services.AddOrleansStore(environment.EnvironmentVariables.ToDictionary()["ConnectionStrings__orleansstore"] + ";Timeout=60");
        await using var container = services.BuildServiceProvider();
        await container.GetRequiredService<IStore>().PutTextAsync("greeting", "hello").ThrowIfNotApplied();
        var console = new Uri(Assert.Single(healthy.Snapshot.Urls, url => url.DisplayProperties.DisplayName == "Console").Url);
        Assert.Equal("/console", console.AbsolutePath);
        using var browser = new HttpClient();
        Assert.Equal("hello", await browser.GetStringAsync(new Uri(console, "/v1/kv/greeting")));
        Assert.True(Directory.Exists(folder.Child("AppHost/obj/orleansstore/orleansstore/dc1")));
        await Until.TrueAsync(
            "the silo has joined its cluster",
            async () => await container.GetRequiredService<IStore>().ScanAsync(ScanOptions.OfPrefix("orleans/clusters/") with { IncludeValues = true })
                .AnyAsync(static row => row.Value.Span.IndexOf("Active"u8) >= 0),
            120);
        await Until.TrueAsync(
            "its streams have started", async () => await container.GetRequiredService<IStore>().GetAsync("orleans/streams/shop/events/queues") is not null);
        await application.StopAsync(deadline.Token);
    }

    [Fact, Trait("Category", "Unit")]
    public void Publishing_IsRefused_WithAdvice()
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = ["--operation", "publish"], DisableDashboard = true });

        var error = Assert.Throws<InvalidOperationException>(() => builder.AddOrleansStore("store"));

        Assert.Contains("AddConnectionString(\"store\")", error.Message, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Unit")]
    public async Task PublishedSilo_GetsAllProviders_FromAConnectionString()
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = ["--operation", "publish"], DisableDashboard = true });
        var silo = AddSilo(builder, builder.AddConnectionString("store").WithOrleansProviderType("OrleansStore"));
        await using var application = builder.Build();

        var settings = await ExecutionConfigurationBuilder.Create(silo.Resource).WithEnvironmentVariablesConfig().BuildAsync(builder.ExecutionContext);

        var variables = settings.EnvironmentVariables.ToDictionary();
        Assert.Contains("ConnectionStrings__store", variables.Keys);
        Assert.All(["Clustering", "GrainStorage__Default", "Reminders", "GrainDirectory__Default", "Streaming__events"], provider =>
            Assert.Equal(("OrleansStore", "store"), (variables[$"Orleans__{provider}__ProviderType"], variables[$"Orleans__{provider}__ServiceKey"])));
    }

    private static IResourceBuilder<ExecutableResource> AddSilo(IDistributedApplicationBuilder builder, IResourceBuilder<IResourceWithConnectionString> store)
    {
        var orleans = builder.AddOrleans("shop").WithServiceId("shop").WithClusterId("shop-1")
            .WithClustering(store).WithGrainStorage("Default", store).WithReminders(store).WithGrainDirectory("Default", store).WithStreaming("events", store);
        return builder.AddExecutable("silo", "dotnet", ".", BuiltFiles.Output("tests/OrleansStore.Orleans.TestSilo")).WithReference(orleans);
    }

    private static string GeneratedCode(TestFolder folder) => $$"""
        global using Aspire.Hosting;
        [assembly: System.Reflection.AssemblyMetadata("dcpclipath", @"{{AspireFactAttribute.Orchestrator}}")]
        [assembly: System.Reflection.AssemblyMetadata("apphostprojectpath", @"{{folder.Child("AppHost")}}")]
        [assembly: System.Reflection.AssemblyMetadata("aspiredashboardpath", "unused, because tests have no dashboard")]
        """;
}
