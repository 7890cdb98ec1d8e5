using Microsoft.Extensions.DependencyInjection.Extensions;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Hosting;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Workers;

#pragma warning disable IDE0130 // By convention, these extensions use the namespace of IServiceCollection.
namespace Microsoft.Extensions.DependencyInjection;
#pragma warning restore IDE0130

/// <summary>Registers the placement driver's client for dependency injection.</summary>
public static class PlacementDriverServices
{
    /// <summary>Registers one shared <see cref="PlacementDriverClient"/>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="options">The driver's addresses and the client's settings.</param>
    /// <exception cref="ArgumentException">Some options are invalid; the message lists them.</exception>
    public static IServiceCollection AddPlacementDriverClient(
        this IServiceCollection services, PlacementDriverClientOptions options)
    {
        PlacementDriverClientOptions.Validate(options);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(provider => new PlacementDriverClient(options, provider.GetRequiredService<TimeProvider>()));
        return services;
    }

    /// <summary>
    /// Registers a <see cref="RouteCache"/> that is filled before the application starts serving. Also call <see
    /// cref="AddPlacementDriverClient"/>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="options">The cache's options; null for the defaults, which cover all collections.</param>
    public static IServiceCollection AddPlacementRoutes(this IServiceCollection services, RouteCacheOptions? options = null)
    {
        services.TryAddSingleton(provider => new RouteCache(provider.GetRequiredService<PlacementDriverClient>(), options));
        return services.AddHostedService<RouteWarmup>();
    }

    /// <summary>
    /// Runs a <see cref="PlacementWorker"/> for the lifetime of the application. Also call <see
    /// cref="AddPlacementDriverClient"/>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="callbacks">Creates the worker's callbacks.</param>
    public static IServiceCollection AddPlacementWorker(
        this IServiceCollection services, Func<IServiceProvider, WorkerCallbacks> callbacks)
    {
        services.TryAddSingleton(provider => new PlacementWorker(
            provider.GetRequiredService<PlacementDriverClient>(), callbacks(provider)));
        return services.AddHostedService<PlacementWorkerService>();
    }
}
