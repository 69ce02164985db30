using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Integration")]
public sealed class ConfigurationTests : StoreTest, IDisposable
{
    private const string Key = "config/billing";

    private readonly TestFolder _folder = new();
    private readonly ConcurrentQueue<Exception> _errors = new();

    private string CopyPath => _folder.Child("copies/billing.json");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task OptionsMonitor_FollowsTheRecord_AlsoAfterAVersionThatFailsValidation()
    {
        await PutAsync(Key, """{"Rate": 1, "Old": "x"}""");
        using var configuration = Load(Patient);
        var monitor = Services(Patient, services => services.AddOptions<Billing>().Bind(configuration).Validate(billing => billing.Rate > 0))
            .GetRequiredService<IOptionsMonitor<Billing>>();
        var rates = new ConcurrentQueue<int>();
        using var subscription = monitor.OnChange(billing => rates.Enqueue(billing.Rate));

        await PutAsync(Key, """{"Rate": 0}""");
        await ReportedAsync("a listener failed");
        await PutAsync(Key, """{"Rate": 0}""");
        await PutAsync(Key, """{"Rate": 2}""");

        await Until.TrueAsync("the listener was called", () => !rates.IsEmpty);
        Assert.Equal([2], rates);
        Assert.Single(_errors);
        Assert.Null(configuration["Old"]);
    }

    [Theory]
    [InlineData("{\"Rate\": 2")]
    [InlineData("")]
    [InlineData("[2]")]
    [InlineData("{\"Rate\": 2, \"rate\": 3}")]
    [InlineData("{\"Rate\": \"\\ud800\"}")]
    [InlineData(null)]
    public async Task InvalidOrDeletedRecord_KeepsTheSettingsOfARunningProgram_AndFailsAStart(string? invalid)
    {
        await PutAsync(Key, """{"Rate": 1}""");
        using var running = Load(Patient);

        await (invalid is null ? Client.DeleteAsync(Key) : Client.PutTextAsync(Key, invalid)).ThrowIfNotApplied();

        await ReportedAsync("was not reloaded");
        ((IConfigurationRoot)running).Reload();
        Assert.Equal(("1", invalid is not null), (running["Rate"], File.Exists(CopyPath)));
        Assert.IsType(invalid is null ? typeof(StoreException) : typeof(InvalidDataException), Record.Exception(() => Load(Patient)));
        await PutAsync(Key, """{"Rate": 4}""");
        await Until.TrueAsync("the valid version is loaded and copied", () => running["Rate"] == "4" && File.Exists(CopyPath));
    }

    [Fact]
    public async Task Application_StartsFromTheCopy_WhileTheStoreIsUnreachable_AndCatchesUp()
    {
        await PutAsync(Key, """{"Rate": 1}""");
        Load(Patient).Dispose();
        await PutAsync(Key, """{"Rate": 2}""");
        Store.Disconnect();

        using var configuration = Load($"{Store.ConnectionString};Timeout=1");

        Assert.Equal("1", configuration["Rate"]);
        Assert.Contains(CopyPath, _errors.First().Message);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(CopyPath) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        await ReportedAsync("cannot be watched");
        Store.Reconnect();
        await Until.TrueAsync("the change is loaded", () => configuration["Rate"] == "2");
    }

    [Fact]
    public async Task Start_Fails_WhenTheStoreIsUnreachable_AndThereIsNoUsableCopy()
    {
        Store.Disconnect();

        Assert.Throws<StoreException>(() => Load(Impatient, isOptional: true));
        Directory.CreateDirectory(Path.GetDirectoryName(CopyPath)!);
        await File.WriteAllTextAsync(CopyPath, "{\"Rate\"");
        Assert.Throws<StoreException>(() => Load(Impatient));
        Assert.Contains("its copy cannot be used", Assert.Single(_errors).Message);
    }

    [Fact]
    public async Task DeletedRecord_DoesNotReturnFromTheCopy()
    {
        await PutAsync(Key, """{"Rate": 1}""");
        Load(Patient).Dispose();
        await Client.DeleteAsync(Key);

        Assert.Equal(ErrorCode.NotFound, Assert.Throws<StoreException>(() => Load(Patient)).Code);
        Store.Disconnect();
        Assert.True(Assert.Throws<StoreException>(() => Load(Impatient)).IsTransient);
    }

    [Fact]
    public async Task Copy_DoesNotHideARefusal()
    {
        await PutAsync(Key, """{"Rate": 1}""");
        Load(Patient).Dispose();

        Assert.Equal(ErrorCode.KeyspaceNotFound, Assert.Throws<StoreException>(() => Load($"{Patient};Keyspace=missing")).Code);
    }

    [Fact]
    public async Task OptionalRecord_ComesAndGoes_AlsoAcrossAnOutage()
    {
        using var configuration = Load(Patient, isOptional: true);

        await PutAsync(Key, """{"Rate": 1}""");
        await Until.TrueAsync("the record is loaded", () => configuration["Rate"] == "1");
        Store.Disconnect();
        Store.Reconnect();
        await Client.DeleteAsync(Key).ThrowIfNotApplied();

        await Until.TrueAsync("the setting is gone", () => configuration["Rate"] is null);
    }

    [Fact]
    public async Task Record_IsLoaded_WhenTheCopyCannotBeWritten()
    {
        await File.WriteAllTextAsync(_folder.Child("copies"), "a file in place of the folder");
        var json = "// saved by Notepad\r\n{\"Hosts\": [\"ä\", \"b\",],}";
        await Client.PutAsync(StoreKey.FromText(Key), (byte[])[.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(json)]).ThrowIfNotApplied();

        using var configuration = Load(Patient);

        Assert.Equal("ä", configuration["Hosts:0"]);
        Assert.Contains("was not updated", Assert.Single(_errors).Message);
    }

    [Fact]
    public async Task PlainBuilder_NeedsTheConnectionStringInTheOptions()
    {
        await PutAsync(Key, """{"Rate": 1}""");

        Assert.Throws<InvalidOperationException>(() => new ConfigurationBuilder().AddOrleansStore(Key));
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder()
            .AddOrleansStore(Key, options => (options.ConnectionString, options.KeepsCopy) = (Patient, false)).Build();
        Assert.Contains("Rate=1 (OrleansStore record 'config/billing')", configuration.GetDebugView());
    }

    private ConfigurationManager Load(string connectionString, bool isOptional = false)
    {
        var configuration = new ConfigurationManager { ["ConnectionStrings:orleansstore"] = connectionString };
        configuration.AddOrleansStore(
            Key, options => (options.CopyPath, options.OnError, options.Optional) = (CopyPath, _errors.Enqueue, isOptional));
        return configuration;
    }

    private Task<TimeSpan> ReportedAsync(string text) =>
        Until.TrueAsync($"an error says '{text}'", () => _errors.Any(error => error.Message.Contains(text, StringComparison.Ordinal)));

    private sealed class Billing
    {
        public int Rate { get; set; }
    }
}
