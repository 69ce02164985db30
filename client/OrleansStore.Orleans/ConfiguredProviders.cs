using Microsoft.Extensions.Configuration;
using Orleans.GrainDirectory;
using Orleans.Providers;
using OrleansStore.Orleans;

[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "Clustering", "Silo", typeof(ConfiguredProviders.ClusteringBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "Clustering", "Client", typeof(ConfiguredProviders.ClusteringBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "GrainStorage", "Silo", typeof(ConfiguredProviders.StorageBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "Reminders", "Silo", typeof(ConfiguredProviders.RemindersBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "GrainDirectory", "Silo", typeof(ConfiguredProviders.DirectoryBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "Streaming", "Silo", typeof(ConfiguredProviders.StreamsBuilder))]
[assembly: RegisterProvider(ConfiguredProviders.ProviderType, "Streaming", "Client", typeof(ConfiguredProviders.StreamsBuilder))]

namespace OrleansStore.Orleans;

/// <summary>The builders that Orleans calls for the sections of its configuration that name our provider type.</summary>
internal static class ConfiguredProviders
{
    /// <summary>Aspire derives the same name from the class <c>OrleansStoreResource</c>.</summary>
    public const string ProviderType = "OrleansStore";

    internal sealed class ClusteringBuilder : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.UseOrleansStoreClustering(new ProviderSection(builder.Configuration, configurationSection, builder.Services).Apply);

        public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.UseOrleansStoreClustering(new ProviderSection(builder.Configuration, configurationSection, builder.Services).Apply);
    }

    internal sealed class StorageBuilder : IProviderBuilder<ISiloBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.AddOrleansStoreGrainStorage(name!, new ProviderSection(builder.Configuration, configurationSection, builder.Services).Apply);
    }

    internal sealed class RemindersBuilder : IProviderBuilder<ISiloBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.UseOrleansStoreReminders(new ProviderSection(builder.Configuration, configurationSection, builder.Services).Apply);
    }

    internal sealed class StreamsBuilder : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
    {
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.AddOrleansStoreStreams(name!, new ProviderSection(builder.Configuration, configurationSection, builder.Services).ApplyToStreams);

        public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) =>
            builder.AddOrleansStoreStreams(name!, new ProviderSection(builder.Configuration, configurationSection, builder.Services).ApplyToStreams);
    }

    internal sealed class DirectoryBuilder : IProviderBuilder<ISiloBuilder>
    {
        private const string DefaultName = GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY;

        // Orleans calls its default storage "Default" but its default directory "default", and would silently leave a directory "Default" unused.
        public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) => builder.AddOrleansStoreGrainDirectory(
            DefaultName.Equals(name, StringComparison.OrdinalIgnoreCase) ? DefaultName : name!,
            new ProviderSection(builder.Configuration, configurationSection, builder.Services).Apply);
    }
}
