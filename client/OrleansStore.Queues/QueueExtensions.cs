using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;
using OrleansStore.Queues.Records;
using OrleansStore.Queues.Workers;

namespace OrleansStore.Queues;

/// <summary>Opens queues, and adds their workers to a host.</summary>
public static class QueueExtensions
{
    /// <summary>Returns a queue. It sends no request, because a queue needs no creation.</summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="store">The store, or a keyspace or namespace of it.</param>
    /// <param name="name">At most 128 bytes without <c>/@</c>. A name with a <c>{partition key}</c> keeps the queue in one bucket.</param>
    /// <param name="typeInfo">The JSON contract of the values.</param>
    /// <param name="clock">The clock of a test, which only a store for tests obeys; null for the real time.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static JobQueue<T> Queue<T>(this IStore store, string name, JsonTypeInfo<T> typeInfo, TimeProvider? clock = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        _ = LayerName.ToPrefix(name);
        return new JobQueue<T>(new StoredQueue(store, new QueueKeys(name), clock ?? TimeProvider.System), new JobValues<T>(typeInfo));
    }

    /// <summary>Returns a queue whose values are written by reflection, with the JSON options of the client.</summary>
    /// <inheritdoc cref="Queue{T}(IStore, string, JsonTypeInfo{T}, TimeProvider?)"/>
    [RequiresUnreferencedCode(LayerName.ReflectionWarning)]
    [RequiresDynamicCode(LayerName.ReflectionWarning)]
    public static JobQueue<T> Queue<T>(this IStore store, string name, TimeProvider? clock = null) => store.Queue(name, store.GetJsonTypeInfo<T>(), clock);

    /// <summary>
    /// Runs a worker in the host, for a queue of the container's <see cref="IStore"/>, with the container's <see cref="TimeProvider"/> if it has one.
    /// </summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <typeparam name="THandler">The handler. It is added as a scoped service unless it is registered.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">The name of the queue.</param>
    /// <param name="options">The concurrency and the retries; null for the defaults.</param>
    [RequiresUnreferencedCode(LayerName.ReflectionWarning)]
    [RequiresDynamicCode(LayerName.ReflectionWarning)]
    public static IServiceCollection AddQueueWorker<T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, string name, WorkerOptions? options = null)
        where THandler : class, IJobHandler<T>
    {
        _ = LayerName.ToPrefix(name);
        return services.AddQueueWorker<T,
        THandler>(provider => provider.GetRequiredService<IStore>().Queue<T>(name, provider.GetService<TimeProvider>()), options);
    }

    /// <summary>Runs a worker in the host, for a queue that the caller opens: one with a JSON contract, or in another keyspace or namespace.</summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <typeparam name="THandler">The handler. It is added as a scoped service unless it is registered.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="queue">Returns the queue when the host starts.</param>
    /// <param name="options">The concurrency and the retries; null for the defaults.</param>
    public static IServiceCollection AddQueueWorker<T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, Func<IServiceProvider, JobQueue<T>> queue, WorkerOptions? options = null)
        where THandler : class, IJobHandler<T>
    {
        ArgumentNullException.ThrowIfNull(queue);
        services.TryAddScoped<THandler>();

        // AddHostedService would keep only the first worker.
        return services.AddSingleton<IHostedService>(provider => new HostedWorker(stopping => queue(provider).ProcessAsync(
            async (job, cancellationToken) =>
            {
                var scope = provider.CreateAsyncScope();
                await using (scope.ConfigureAwait(false))
                {
                    await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(job, cancellationToken).ConfigureAwait(false);
                }
            },
            options is { Logger: not NullLogger } ? options : (options ?? new()) with { Logger = provider.GetRequiredService<ILogger<THandler>>() },
            stopping), provider.GetService<IHostApplicationLifetime>()));
    }
}
